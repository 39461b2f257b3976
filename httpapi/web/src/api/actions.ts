// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { type Action, imagePatch, loginPatch, selectorOf } from "../model/actions";
import type { Row } from "../model/row";
import { change } from "./changes";
import { get, list, request } from "./http";
import type { Causes, Job, NodeDetail, Plan } from "./types";

/** The arguments of an action. */
export type Args = Record<string, unknown>;

async function patchOf(sets: Action["sets"], rows: Row[], args: Args) {
  const inputs = Object.fromEntries(Object.entries(args).map(([name, value]) => [name, String(value)]));
  if (sets === "image") return imagePatch(inputs);
  const drivers = [...new Set(rows.map((row) => row.driver))];
  if (drivers.length > 1)
    throw new Error(`The nodes must share a driver, but have ${drivers.join(", ")}. Filter by driver:${drivers[0]} and select again.`);
  return loginPatch(Object.keys((await get<NodeDetail>(`nodes/${rows[0].uuid}`)).driver_info), inputs);
}

/** With this header, a reason for maintenance joins the others. Ironic's request replaces them. */
const KEEP_REASONS = { "Ferrite-Batch": "1" };

/** Sends an action to one node. The watch brings the outcome. */
export async function sendAction({ verb, target, sets, args }: Action, row: Row, inputs: Args): Promise<void> {
  const path = `nodes/${row.uuid}`;
  switch (verb) {
    case "power":
    case "provision":
      return change("PUT", `${path}/states/${verb}`, { target, ...inputs });
    case "maintenance":
      if (target === "on") return request("PUT", `${path}/maintenance`, inputs, KEEP_REASONS);
      if (inputs.kind) return request("POST", `x/${path}/maintenance/end`, inputs);
      return request("DELETE", `${path}/maintenance`, args);
    case "patch":
      return request("PATCH", path, await patchOf(sets, [row], inputs));
    case "delete":
      return change("DELETE", path);
  }
}

/** The options of a job. */
type Options = Record<string, number | boolean>;

async function jobBody({ verb, target, sets, args: fixed }: Action, rows: Row[], inputs: Args) {
  const args = Object.keys(inputs).length ? inputs : fixed;
  return { selector: selectorOf(rows), verb, target, ...(verb === "patch" ? { patch: await patchOf(sets, rows, inputs) } : { args }) };
}

/** Asks what an action would cost, and changes nothing. */
export const planOf = async (action: Action, rows: Row[], inputs: Args, options: Options = {}) =>
  request<Plan>("POST", "x/plan", { ...(await jobBody(action, rows, inputs)), ...options });

/** The longest selector that is sent in a URL, which proxies limit. */
const MAX_IN_URL = 1500;

/** Reads why the nodes of a selector are in maintenance, or kept off. Only the GET is open to readers, and works without a quorum. */
export const causesOf = (obstacle: "maintenance" | "kept_off", selector: string) =>
  selector.length > MAX_IN_URL
    ? request<Causes>("POST", "x/causes", { obstacle, selector })
    : get<Causes>(`x/causes?${new URLSearchParams({ obstacle, selector })}`);

/** Starts a bulk job that sends an action to many nodes. */
export const startJob = async (action: Action, rows: Row[], inputs: Args, options: Options) =>
  change<Job>("POST", "x/bulk", { ...(await jobBody(action, rows, inputs)), ...options });

/** Sends an action by a job, and waits for its end. It does nothing without nodes. */
export async function runJob(action: Action, rows: Row[]) {
  if (rows.length === 0) return;
  const { uuid } = await startJob(action, rows, {}, {});
  while ((await get<Job>(`x/bulk/${uuid}`)).state === "running") await new Promise((resolve) => setTimeout(resolve, 500));
}

/** Returns those of some nodes that match a selector now. */
export async function thoseWith(rows: Row[], selector: string) {
  const found = await list("nodes", `fields=uuid&selector=${encodeURIComponent(selector)}`);
  const uuids = new Set(found.map(({ uuid }) => uuid));
  return rows.filter((row) => uuids.has(row.uuid));
}
