#pragma once

#include <stddef.h>
#include <stdint.h>

// Runs libFuzzer in a program with its own main function.
int LLVMFuzzerRunDriver(int *argc, char ***argv, int (*target)(const uint8_t *data, size_t size));
