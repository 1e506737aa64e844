// scripts/release links these functions into the program, so that it starts with glibc 2.34.
//
// Swift's libraries refer to both, and the linker would choose their versions of glibc 2.35. The names of the older
// versions depend on the architecture, but hypotl has only one.
#include <math.h>

__attribute__((visibility("hidden"))) double hypot(double x, double y) { return (double)hypotl(x, y); }

__attribute__((visibility("hidden"))) float hypotf(float x, float y) { return (float)hypotl(x, y); }
