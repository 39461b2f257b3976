// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** Reads steps as Ironic's JSON list, or as names such as deploy.erase_devices. The server checks the rest. */
export function parseSteps(source: string): unknown[] {
  const text = source.trim();
  if (!/^[[{]/.test(text)) return (text.match(/[^\s,]+/g) ?? [""]).map(namedStep);
  try {
    return [JSON.parse(text)].flat();
  } catch (error) {
    throw new Error(`The steps are not valid JSON: ${(error as Error).message}`);
  }
}

function namedStep(name: string) {
  const parts = /^(\w+)\.(\w+)$/.exec(name);
  if (!parts) throw new Error(`"${name}" is not a step. Write INTERFACE.STEP, such as deploy.erase_devices_metadata.`);
  return { interface: parts[1], step: parts[2] };
}
