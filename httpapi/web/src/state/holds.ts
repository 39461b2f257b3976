// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { computed, signal } from "@preact/signals";
import { get } from "../api/http";
import { type APIToken, TOKENS } from "../api/tokens";
import type { Doubt, TeardownLimit } from "../api/types";
import type { Fleet } from "../model/columns";
import { type HoldFacts, holdsOf } from "../model/holds";
import { hasTokens, may } from "./session";

const facts = signal<HoldFacts>({});

/** What holds work up in the whole cluster, as far as the user may know. */
export const holds = computed(() => holdsOf(facts.value));

function learn(part: HoldFacts) {
  facts.value = { ...facts.peek(), ...part };
}

/** Reads the records that the user may read. One that fails keeps its last answer, and does not hide the others. */
export async function readHolds() {
  await Promise.allSettled([
    may("doubt:get") && get<Doubt>("x/doubt").then((doubt) => learn({ doubt })),
    may("teardown_limit:get") && get<TeardownLimit>("x/teardown-limit").then((limit) => learn({ limit })),
    get<Fleet>("x/fleet?fields=power_state,kept_off_reason&selector=kept_off=true").then((keptOff) => learn({ keptOff })),
    hasTokens() && get<{ tokens: APIToken[] }>(TOKENS).then(learn),
  ]);
}
