#include "CBuildInfo.h"

// Package.swift defines COMMIT. Swift has no definitions with a value.
const char *dkron_commit(void) { return COMMIT; }
