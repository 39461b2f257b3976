// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { APIToken } from "../api/tokens";
import type { Cause, Causes, Doubt, Job, TeardownLimit } from "../api/types";
import { count, number, some } from "./format";
import { causeText } from "./obstacles";
import { href } from "./route";
import type { Row } from "./row";

/** Something that holds work up in the whole cluster, or keeps machines off, until an admin ends it. */
export interface Hold {
  title: string;
  text: string;
  since?: string;
  command?: string;
  /** Lines below the text. */
  details?: string[];
  /** The machines that it holds, if not the whole cluster. */
  reach?: string;
  /** The page that says more. */
  link?: string;
}

/** What is known of the cluster. A part is missing if the user may not read it. */
export interface HoldFacts {
  doubt?: Doubt;
  limit?: TeardownLimit;
  tokens?: APIToken[];
  /** The machines that are kept off, and why. */
  keptOff?: Row[];
  stops?: Causes;
  /** The newest first. */
  jobs?: Job[];
}

/** Says how many machines the last job of a stop has not reached, or returns "". */
function unreached({ reason, author, since = "" }: Cause, jobs: Job[]): string {
  const job = jobs.find((job) => job.stop_reason === reason && !job.dry_run && (!author || !job.user || job.user === author));
  if (!job || Date.parse(job.finished_at ?? "") < Date.parse(since)) return "";
  const { pending, skipped } = job.counts;
  if (pending) return ` Its job has yet to reach ${count(pending, "machine")}.`;
  return skipped ? ` Its job ended early, and did not stop ${count(skipped, "other machine")}.` : "";
}

function keptOffHold(rows: Row[], { causes, omitted }: Causes, jobs: Job[]): Hold {
  const reach = count(rows.length, "machine");
  const notOff = rows.filter((row) => row.power !== "power off" || row.overdue).length;
  return {
    title: "Emergency stop",
    text: `${reach} kept off. Of these, ${notOff ? `${number(notOff)} may still run` : "none runs"}.`,
    details: [
      ...causes.map((cause) => `${causeText(cause)}.${unreached(cause, jobs)}`),
      ...(omitted ? [`${count(omitted, "more reason")}.`] : []),
    ],
    reach,
    link: href("nodes", { q: "kept_off=true", columns: "name,power,provision,note" }),
  };
}

/** Lists what holds the cluster up, the most serious first. */
export function holdsOf({ doubt, limit, tokens = [], keptOff = [], stops = { causes: [] }, jobs = [] }: HoldFacts): Hold[] {
  const holds = keptOff.length > 0 ? [keptOffHold(keptOff, stops, jobs)] : [];
  if (doubt?.open)
    holds.push({
      title: "Doubt",
      text: "The data folder may be older than the machines, so nothing is erased, deployed or rebooted. Check the evidence, then lift the doubt:",
      since: doubt.evidence[0]?.found_at,
      command: "ferrite doubt show",
    });
  if (limit?.tripped)
    holds.push({
      title: "Teardown limit",
      text: "The limit has tripped, so further teardowns of machines in use are refused. An admin lifts it:",
      since: limit.tripped_at,
      command: "ferrite teardown-limit lift",
    });
  const held = tokens.filter(({ state }) => state === "unconfirmed").map(({ name }) => name);
  if (held.length > 0)
    holds.push({
      title: "Held tokens",
      text: `A restore or doubt has stopped ${count(held.length, "API token")}: ${some(held, 3)}. An admin confirms or revokes each:`,
      command: "ferrite token confirm NAME",
      link: "#tokens",
    });
  return holds;
}
