// Tells the thread sanitizer about synchronization that it cannot see, because it happens in Swift's libraries.
// scripts/test links this file into builds with --sanitize=thread.
//
// If a Mutex is free, inlined code locks it, and the sanitizer sees that. If another thread holds it, functions of the
// standard library lock it. They are not instrumented, so the sanitizer would report data races that do not exist. The
// functions below replace those functions, call them, and tell the sanitizer when a Mutex is locked and unlocked.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdbool.h>
#include <stdint.h>

void __tsan_acquire(void *);
void __tsan_release(void *);

#define SWIFT __attribute__((swiftcall))
#define ASYNC __attribute__((swiftasynccall))
#define SELF __attribute__((swift_context)) void *handle
#define LOCK "$s15Synchronization12_MutexHandleV9_lockSlowyys6UInt32VF"
#define TRY_LOCK "$s15Synchronization12_MutexHandleV12_tryLockSlowSbyF"
#define UNLOCK "$s15Synchronization12_MutexHandleV11_unlockSlowyyF"

SWIFT void lock(uint32_t thread, SELF) __asm__(LOCK);
SWIFT bool try_lock(SELF) __asm__(TRY_LOCK);
SWIFT void unlock(SELF) __asm__(UNLOCK);
SWIFT void *swift_task_getCurrent(void);

static SWIFT void (*library_lock)(uint32_t, SELF);
static SWIFT bool (*library_try_lock)(SELF);
static SWIFT void (*library_unlock)(SELF);
static ASYNC void (*library_await)(void *);

__attribute__((constructor)) static void find_library(void) {
  *(void **)&library_lock = dlsym(RTLD_NEXT, LOCK);
  *(void **)&library_try_lock = dlsym(RTLD_NEXT, TRY_LOCK);
  *(void **)&library_unlock = dlsym(RTLD_NEXT, UNLOCK);
  *(void **)&library_await = dlsym(RTLD_NEXT, "swift_continuation_await");
}

SWIFT void lock(uint32_t thread, SELF) {
  library_lock(thread, handle);
  __tsan_acquire(handle);
}

SWIFT bool try_lock(SELF) {
  bool is_taken = library_try_lock(handle);
  if (is_taken) __tsan_acquire(handle);
  return is_taken;
}

SWIFT void unlock(SELF) {
  __tsan_release(handle);
  library_unlock(handle);
}

// The runtime tells the sanitizer that a resume precedes the next run of its task. But a task that is resumed before it
// suspends just goes on, and the sanitizer would not learn of that order.
ASYNC void swift_continuation_await(void *context) {
  __tsan_acquire(swift_task_getCurrent());
  return library_await(context);
}

// NIO reuses a receive buffer when the last other thread has released it. Only the reference count orders the two
// threads, and the Swift runtime changes it without the sanitizer.
const char *__tsan_default_suppressions(void) { return "race:NIOPooledRecvBufferAllocator.swift\n"; }
