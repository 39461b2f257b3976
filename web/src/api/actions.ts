// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { type Action, imagePatch, selectorOf } from "../model/actions";
import type { Row } from "../model/row";
import { request } from "./http";
import type { Job } from "./types";

/** Sends an action to one node. The watch brings the outcome. */
export function sendAction({ verb, target }: Action, row: Row, inputs: Record<string, string>): Promise<void> {
  const path = `nodes/${row.uuid}`;
  switch (verb) {
    case "power":
    case "provision":
      return request("PUT", `${path}/states/${verb}`, { target, ...inputs });
    case "maintenance":
      return target === "on" ? request("PUT", `${path}/maintenance`, inputs) : request("DELETE", `${path}/maintenance`);
    case "patch":
      return request("PATCH", path, imagePatch(inputs));
    case "delete":
      return request("DELETE", path);
  }
}

/** Starts a bulk job that sends an action to many nodes. */
export function startJob(
  { verb, target }: Action,
  rows: Row[],
  inputs: Record<string, string>,
  options: Record<string, number>,
): Promise<Job> {
  const args = Object.keys(inputs).length ? inputs : undefined;
  return request("POST", "x/bulk", {
    selector: selectorOf(rows),
    verb,
    target,
    ...(verb === "patch" ? { patch: imagePatch(inputs) } : { args }),
    ...options,
  });
}
