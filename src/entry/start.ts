// The program that bin/quorate starts.
import { loadBundle } from './load-bundle.ts';

// A release starts Node through its own loader where the system's C library is too old, and Node then takes the loader for itself.
if (/\/ld-linux[^/]*$/.test(process.execPath)) process.execPath = `${import.meta.dirname}/../compat/node`;

await loadBundle(import.meta.dirname, process.argv[2]).cli();
