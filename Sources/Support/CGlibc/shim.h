// What the module Glibc lacks: a header, and functions that glibc 2.34 declares only with _GNU_SOURCE.
#include <malloc.h>
#include <sched.h>
#include <spawn.h>

pid_t gettid(void);
int pipe2(int descriptors[2], int flags);
int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *actions, int first);
int sched_getaffinity(pid_t process, size_t size, cpu_set_t *cores);
