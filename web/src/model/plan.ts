// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Plan, PlanGroup } from "../api/types";
import { count } from "./format";

const changedDisks = (group: PlanGroup) => group.disks.filter((disk) => disk.fate !== "spared").length;

const changesDisks = (group: PlanGroup) => group.erases_unknown_disks || changedDisks(group) > 0;

const and = (parts: string[]) => [parts.slice(0, -1).join(", "), ...parts.slice(-1)].filter(Boolean).join(" and ");

const countNodes = (plan: Plan, counts: (group: PlanGroup) => boolean) =>
  plan.groups.filter(counts).reduce((sum, group) => sum + group.count, 0);

/** Says in whole sentences what happens to each machine of a group, or returns "". */
export function lossesOf(group: PlanGroup): string {
  const sentences = [];
  if (group.stops_system) sentences.push("The running system will be stopped.");
  if (changesDisks(group) || (group.destroys_data && !group.lost)) sentences.push("Disks will be erased or overwritten.");
  if (group.firmware.length) sentences.push(`The firmware (${group.firmware.join(", ")}) will be replaced.`);
  if (group.lost) sentences.push(group.destroys_data ? "The instance will be removed." : "The node will be deleted.");
  return sentences.join(" ");
}

/** Orders groups: harmed machines in use, then those that lose unknown disks, then by the number of disks that they lose. */
export function heaviestFirst(a: PlanGroup, b: PlanGroup): number {
  const by = (weight: (group: PlanGroup) => number | boolean) => Number(weight(b)) - Number(weight(a));
  return (
    by((group) => group.lost) ||
    by((group) => group.in_use && !!lossesOf(group)) ||
    by((group) => group.erases_unknown_disks) ||
    by(changedDisks)
  );
}

/** Sums a plan up in one sentence, or returns "" if nothing is lost. */
export function summaryOf(plan: Plan): string {
  const part = (text: string, noun: string, counts: (group: PlanGroup) => boolean) => {
    const nodes = countNodes(plan, counts);
    return nodes ? [text.replace("#", count(nodes, noun))] : [];
  };
  const parts = [
    ...part("destroy what runs on # in use", "machine", (group) => group.lost && group.destroys_data),
    ...part("forget # in use", "machine", (group) => group.lost && !group.destroys_data),
    ...part("erase or overwrite disks of #", "machine", changesDisks),
    ...part("flash firmware on #", "machine", (group) => group.firmware.length > 0),
    ...part("stop #", "running system", (group) => group.stops_system),
  ];
  return parts.length || plan.destroys_data ? `This would ${and(parts) || "destroy data"}.` : "";
}

/** Reports whether a plan loses more than the one that the user has seen. */
export function exceeds(plan: Plan, seen: Plan): boolean {
  const harmed = (plan: Plan) => countNodes(plan, (group) => !!lossesOf(group));
  return plan.in_use > seen.in_use || plan.lost > seen.lost || harmed(plan) > harmed(seen);
}
