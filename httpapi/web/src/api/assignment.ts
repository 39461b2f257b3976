// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Row } from "../model/row";
import { change } from "./changes";
import { get, request } from "./http";
import type { Allocation } from "./types";

const ALLOCATION_WAIT_MS = 60_000;

/** Allocates a node and waits for the outcome. A failed allocation is deleted, so that its name is free for another try. */
export async function allocate(row: Row, name: string) {
  let allocation = await change<Allocation>("POST", "allocations", {
    name,
    resource_class: row.resourceClass,
    candidate_nodes: [row.uuid],
  });
  const path = `allocations/${allocation.uuid}`;
  const deadline = performance.now() + ALLOCATION_WAIT_MS;
  while (allocation.state === "allocating") {
    if (performance.now() > deadline)
      throw new Error(`The allocation ${name} is still waiting for the node. This page shows it once it succeeds.`);
    await new Promise((resolve) => setTimeout(resolve, 300));
    allocation = await get<Allocation>(path);
  }
  if (allocation.state !== "error") return;
  await request("DELETE", path);
  throw new Error(allocation.last_error ?? "The allocation failed.");
}

/** Applies an edit of a node's traits. It keeps what others have added or removed since the edit began. */
export async function editTraits(row: Row, before: string[], after: string[]) {
  const path = `nodes/${row.uuid}/traits`;
  const { traits } = await get<{ traits: string[] }>(path);
  const kept = traits.filter((trait) => after.includes(trait) || !before.includes(trait));
  await request("PUT", path, { traits: [...new Set([...kept, ...after.filter((trait) => !before.includes(trait))])] });
}
