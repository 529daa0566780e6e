// The test files share a process. A timer that one of them leaves behind, such as the heartbeat of a view that was never
// closed, would renew itself for ever, also under the fake clock of a later file.
import { afterAll } from 'vitest';

const timers: NodeJS.Timeout[] = [];
const original = globalThis.setTimeout;

globalThis.setTimeout = new Proxy(original, {
  apply(target, self, args) {
    const timer = Reflect.apply(target, self, args);
    timers.push(timer);
    return timer;
  },
});

afterAll(() => {
  globalThis.setTimeout = original;
  for (const timer of timers.splice(0)) clearTimeout(timer);
});
