// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { computed, signal } from "@preact/signals";
import { causesOf } from "../api/actions";
import { get } from "../api/http";
import { type APIToken, TOKENS } from "../api/tokens";
import type { Doubt, TeardownLimit } from "../api/types";
import { type HoldFacts, holdsOf } from "../model/holds";
import { subset } from "./derived";
import { jobs } from "./jobs";
import { hasTokens, may } from "./session";

const facts = signal<HoldFacts>({});

/** The machines that are kept off. */
export const keptOff = subset(() => (row) => row.keptOff !== "");

/** What holds work up in the whole cluster, as far as the user may know. */
export const holds = computed(() => holdsOf({ ...facts.value, keptOff: keptOff.value, jobs: jobs.value }));

function learn(part: HoldFacts) {
  facts.value = { ...facts.peek(), ...part };
}

/** Reads why machines are kept off, if any is. */
export async function readStops() {
  if (keptOff.value.length > 0 && may("node:obstacles:get")) learn({ stops: await causesOf("kept_off", "kept_off=true") });
  else if (facts.peek().stops) learn({ stops: undefined });
}

/** Reads the records that the user may read. One that fails keeps its last answer, and does not hide the others. */
export async function readHolds() {
  await Promise.allSettled([
    may("doubt:get") && get<Doubt>("x/doubt").then((doubt) => learn({ doubt })),
    may("teardown_limit:get") && get<TeardownLimit>("x/teardown-limit").then((limit) => learn({ limit })),
    hasTokens() && get<{ tokens: APIToken[] }>(TOKENS).then(learn),
  ]);
}
