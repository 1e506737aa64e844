/* The compiler's private functions have no symbol, so the function list cannot name them. They are small, but one that
   runs makes the 64 kB around it resident. So they are all stored together. */
SECTIONS { .text.unnamed : { *(.text..L*) } } INSERT BEFORE .text;
