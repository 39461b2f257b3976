// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { messageOf, request } from "./http";

/** A machine of an enrollment plan. It has a UUID if its node exists. */
export interface Machine {
  name: string;
  bmc: string;
  node: object;
  macs: string[] | null;
  uuid?: string;
}

/** Base64 adds a third, and the API takes bodies of 1 MB. */
const MAX_FILE = 750_000;

/** Encodes bytes as base64. */
export const base64 = (bytes: Uint8Array) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));

async function upload(file: File) {
  if (file.size > MAX_FILE)
    throw new Error(`${file.name} is larger than ${MAX_FILE / 1000} KB. Split it, or use "ferrite node enroll --file".`);
  return { filename: file.name, file: base64(new Uint8Array(await file.arrayBuffer())) };
}

/** Has the server parse and check a file or ranges of names. Nothing is written. */
export async function planEnrollment(
  source: File | { names: string; bmcs?: string },
  defaults: Record<string, string>,
): Promise<Machine[]> {
  const input = source instanceof File ? await upload(source) : source;
  return (await request<{ machines: Machine[] }>("POST", "x/enroll/plan", { ...input, defaults })).machines;
}

async function enrollOne(machine: Machine, manage: boolean) {
  const uuid = machine.uuid || (await request<{ uuid: string }>("POST", "nodes", machine.node)).uuid;
  for (const address of machine.macs ?? []) await request("POST", "ports", { node_uuid: uuid, address });
  if (manage && !machine.uuid) await request("PUT", `nodes/${uuid}/states/provision`, { target: "manage" });
}

/** Leaves two of the browser's six connections to the rest of the page. */
const WORKERS = 4;

/** Creates the nodes and ports of a plan, and reports each machine with its error or "". */
export async function enroll(machines: Machine[], manage: boolean, report: (machine: Machine, error: string) => void) {
  const queue = machines.values();
  const work = async () => {
    for (const machine of queue) report(machine, await enrollOne(machine, manage).then(() => "", messageOf));
  };
  await Promise.all(Array.from({ length: WORKERS }, work));
}
