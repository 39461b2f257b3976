// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { APIToken } from "../api/tokens";
import type { Doubt, TeardownLimit } from "../api/types";
import { count, some } from "./format";

/** Something that holds work up in the whole cluster until an admin ends it. */
export interface Hold {
  title: string;
  text: string;
  since?: string;
  command: string;
  /** The page that says more. */
  link?: string;
}

/** What is known of the cluster. A part is missing if the user may not read it. */
export interface HoldFacts {
  doubt?: Doubt;
  limit?: TeardownLimit;
  tokens?: APIToken[];
}

/** Lists what holds the cluster up, the most serious first. */
export function holdsOf({ doubt, limit, tokens = [] }: HoldFacts): Hold[] {
  const holds: Hold[] = [];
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
