// The module Glibc lacks this header.
#include <malloc.h>
