// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";
import { get } from "../api/http";
import { type Cause, causesByNode, type ProblemReport } from "../model/health";
import { mergeCauses } from "./fleet";
import { may } from "./session";

/** The number of problems that nobody has acknowledged. */
export const unacknowledged = signal(0);

const readCauses = async (query = "") => (await get<ProblemReport>(`x/problems?limit=0${query}`)).causes;

const isOpen = ({ acknowledged, count }: Cause) => acknowledged < count;

/** Reads the causes of all problems with their host ranges, but no single problem. */
export async function readProblems() {
  if (!may("node:problems:get")) return;
  const causes = await readCauses();
  // The ranges of a cause do not say which of its machines are acknowledged.
  const isMixed = causes.some((cause) => cause.acknowledged > 0 && isOpen(cause));
  const open = isMixed ? await readCauses("&unacknowledged=true") : causes.filter(isOpen);
  mergeCauses("causes", causesByNode(causes));
  mergeCauses("unacknowledged", causesByNode(open));
  mergeCauses("alarms", causesByNode(open.filter(({ severity }) => severity === "critical")));
  unacknowledged.value = causes.reduce((sum, { count, acknowledged }) => sum + count - acknowledged, 0);
}
