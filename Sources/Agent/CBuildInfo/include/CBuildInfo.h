#pragma once

/// Returns the commit from which the program was built, or an empty string if it is not known.
const char *_Nonnull dkron_commit(void);
