import { expect, test } from 'vitest';
import { beginsWithUseServer } from './server-actions.ts';

test.for([
  [`'use server';\nexport async function vote() {}`, true],
  [`\uFEFF// Actions.\n/* MIT */\n"use strict"\n"use server"\nimport db from 'db';`, true],
  [`// 'use server'\nexport async function vote() {}`, false],
  [`/* a */ import db from 'db'; /* b */ 'use server';`, false],
  [`export async function vote() {\n  'use server';\n}`, false],
  [`'use client';`, false],
] as const)('%j declares its functions: %s', ([source, isDeclared]) => {
  expect(beginsWithUseServer(source)).toBe(isDeclared);
});
