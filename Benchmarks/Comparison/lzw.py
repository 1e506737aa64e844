"""Reads memberlist's compression: LZW with codes of 9 to 12 bits, the lowest bit first."""

CLEAR, END = 256, 257
LONGEST_CODE = 12
FIRST_TABLE = [bytes([value]) for value in range(256)] + [b"", b""]


def decompress(data: bytes) -> bytes:
    """Returns the content of a packet. For a whole state, this would be too slow."""
    bits = int.from_bytes(data, "little")
    table = FIRST_TABLE.copy()
    output = previous = b""
    while bits:
        width = min(len(table).bit_length(), LONGEST_CODE)
        code = bits & ((1 << width) - 1)
        bits >>= width
        if code == END:
            break
        if code == CLEAR:
            table = FIRST_TABLE.copy()
            previous = b""
            continue
        word = table[code] if code < len(table) else previous + previous[:1]
        if previous:
            table.append(previous + word[:1])
        output += word
        previous = word
    return output
