// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { APIToken } from "../api/tokens";
import type { Doubt, TeardownLimit } from "../api/types";
import { type Fleet, nodeReader } from "./columns";
import { count, number, some, text } from "./format";
import { href } from "./route";

/** Something that holds work up in the whole cluster, or keeps machines off, until an admin ends it. */
export interface Hold {
  title: string;
  text: string;
  since?: string;
  command: string;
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
  /** The machines that are kept off, with the columns power_state and kept_off_reason. */
  keptOff?: Fleet;
}

function keptOffHold(fleet: Fleet): Hold {
  const read = nodeReader(fleet);
  const reasons = new Set<string>();
  let notOff = 0;
  for (let n = 0; n < fleet.count; n++) {
    const { power_state, kept_off_reason } = read(n);
    if (kept_off_reason) reasons.add(text(kept_off_reason));
    if (power_state !== "power off") notOff++;
  }

  const reach = count(fleet.count, "machine");
  const why = reasons.size > 0 ? `: ${some([...reasons], 2)}` : "";
  return {
    title: "Kept off",
    text: `${reach}${why}. ${notOff ? `Not off yet: ${number(notOff)}.` : "All are off."} An operator restores them:`,
    command: "ferrite node power restore --select kept_off=true",
    reach,
    link: href("nodes", { q: "kept_off=true", columns: "name,power,provision,kept_off_reason,note" }),
  };
}

/** Lists what holds the cluster up, the most serious first. */
export function holdsOf({ doubt, limit, tokens = [], keptOff }: HoldFacts): Hold[] {
  const holds = keptOff?.count ? [keptOffHold(keptOff)] : [];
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
