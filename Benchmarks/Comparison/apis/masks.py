"""The masks with which a client asks Google or SoftLayer for only some fields."""

import re
from typing import Any

# The chosen fields of an object, each with the mask of its value.
Mask = dict[str, "Mask"]


def parse_mask(text: str) -> Mask:
    """Reads Google's `a,b/c,d(e,f)` and SoftLayer's `a,b.c,d[e,f]`."""
    root: Mask = {}
    groups = [root]
    current = root
    for token in re.findall(r"[\w*]+|[,;()\[\]]", text):
        if token in ("(", "["):
            groups.append(current)
        elif token in (")", "]"):
            groups.pop()
        elif token in (",", ";"):
            current = groups[-1]
        else:
            current = current.setdefault(token, {})
    return root


def google_fields(value: Any, mask: Mask) -> Any:
    """Returns the chosen fields. A field without a mask of its own is returned whole, and `*` matches each name."""
    if isinstance(value, list):
        return [google_fields(element, mask) for element in value]
    if not mask or not isinstance(value, dict):
        return value
    return {
        name: google_fields(field, mask.get("*", {}) | mask.get(name, {}))
        for name, field in value.items()
        if name in mask or "*" in mask
    }


def softlayer_properties(value: Any, mask: Mask) -> Any:
    """Returns the related objects that a mask names, and its local properties, or all of those if it names none."""
    if isinstance(value, list):
        return [softlayer_properties(element, mask) for element in value]
    if not isinstance(value, dict):
        return value
    local = {name for name, field in value.items() if not isinstance(field, dict | list)}
    chosen = set(mask) if local & set(mask) else local | set(mask)
    return {name: softlayer_properties(field, mask.get(name, {})) for name, field in value.items() if name in chosen}
