// The program that bin/quorate starts.
import { loadBundle } from './load-bundle.ts';

// If the system's C library is too old, a release starts Node through a bundled loader. Node then reports the loader as
// its own executable.
if (/\/ld-linux[^/]*$/.test(process.execPath)) process.execPath = `${import.meta.dirname}/../compat/node`;

await loadBundle(import.meta.dirname, process.argv[2]).cli();
