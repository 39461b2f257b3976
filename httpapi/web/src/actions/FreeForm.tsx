// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { runJob, startJob, thoseWith } from "../api/actions";
import type { Action } from "../model/actions";
import { count } from "../model/format";
import { href } from "../model/route";
import { announce } from "../state/notice";
import { closeDialog } from "../ui/Dialog";
import { Confirmation, type Order } from "./Confirmation";
import { jobOptions, perform, type Values } from "./perform";

/** Cleans those machines that are off. Their nodes leave "available" while they are held, so that nobody gets one before it is clean. */
async function cleanAndFree({ action, rows }: Order, values: Values) {
  const provision = (target: string): Action => ({ ...action, verb: "provision", target, args: undefined });
  const off = await thoseWith(rows, "restore_hold=off");
  await runJob(provision("manage"), await thoseWith(off, "state=available"));
  await runJob(action, await thoseWith(off, "state=manageable"));

  const freed = await thoseWith(off, "state=manageable maintenance=false");
  if (freed.length === 0) throw new Error("No node was freed. A restore must hold it, and its machine must be known to be off.");
  const job = await startJob(provision("provide"), freed, {}, jobOptions(values));
  announce(`Cleaning ${freed.length} of ${count(rows.length, "node")}.`, href("job", {}, job.uuid));
}

/** The dialog that ends the hold of a restore. Either choice can harm, so neither is preselected. */
export function FreeForm({ order }: { order: Order }) {
  const [disks, setDisks] = useState("");
  const { action, rows } = order;
  const free = (values: Values) => (disks === "erase" ? cleanAndFree(order, values) : perform(action, rows, {}, values)).then(closeDialog);

  // There is no plan, because the records do not know what was put on the disks since the backup.
  return (
    <Confirmation order={{ ...order, action: { ...action, disks: true } }} planArgs={() => undefined} onSubmit={free}>
      <label>
        Their disks
        <select name="disks" required value={disks} onChange={(event) => setDisks(event.currentTarget.value)}>
          <option value="">Choose…</option>
          <option value="erase">Clean them first, which erases all but protected disks</option>
          <option value="keep">Offer the machines with what is on them</option>
        </select>
      </label>
    </Confirmation>
  );
}
