import { test } from 'node:test';
import { playCase } from 'quorate/testing';
import { cases } from './greeting.cases.ts';
import greeting from './greeting.ts';

for (const scene of cases) test(scene.name, () => playCase(greeting, scene));
