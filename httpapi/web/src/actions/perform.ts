// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { type Args, sendAction, startJob } from "../api/actions";
import type { Action } from "../model/actions";
import { href } from "../model/route";
import type { Row } from "../model/row";
import { announce, report } from "../state/notice";
import { followPower } from "./followPower";

/** The fields of a form that are not empty. */
export type Values = Record<string, string>;

/** Returns some of a form's fields. */
export const pick = (values: Values, names: string[]): Values =>
  Object.fromEntries(Object.entries(values).filter(([name]) => names.includes(name)));

/** Reads the fields of JobOptions, and the expected number of machines in use. */
export const jobOptions = (values: Values) =>
  Object.fromEntries(
    Object.entries(pick(values, ["wave_size", "interval", "max_failures", "expect_in_use"])).map(([name, value]) => [name, Number(value)]),
  );

/** Sends an action to one node, or starts a job for several. */
export async function perform(action: Action, rows: Row[], args: Args = {}, values: Values = {}) {
  if (rows.length === 1) {
    await sendAction(action, rows[0], args);
    if (action.verb === "power") return void report(followPower(action, rows[0]));
    return announce(`${action.label}: accepted for ${rows[0].name}.`);
  }
  const job = await startJob(action, rows, args, jobOptions(values));
  announce(`${action.label}: job started.`, href("job", {}, job.uuid));
}
