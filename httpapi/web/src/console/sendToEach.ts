// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { messageOf } from "../api/http";
import { count, some } from "../model/format";

/** Requests at once: enough for a broadcast. A browser fails those beyond a few thousand. */
const WINDOW = 48;

/** Sends a request for each console, and throws an error that names those that have failed. */
export async function sendToEach(consoles: { uuid: string; name: string }[], send: (uuid: string) => Promise<unknown>) {
  const failures: string[] = [];
  const queue = consoles.values();
  async function work() {
    for (const { uuid, name } of queue) await send(uuid).catch((error) => failures.push(`${name || uuid} (${messageOf(error)})`));
  }
  await Promise.all(Array.from({ length: WINDOW }, work));
  if (failures.length) throw new Error(`Failed on ${failures.length} of ${count(consoles.length, "console")}: ${some(failures, 3)}`);
}
