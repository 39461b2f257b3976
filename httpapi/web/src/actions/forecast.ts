// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { messageOf } from "../api/http";
import type { Plan, PlanGroup } from "../api/types";

/** How long the user must pause before a changed form gets a new plan. */
const PAUSE_MS = 250;

/** The plan of a request that the user is about to confirm. */
export interface Forecast {
  /** Whether the form says enough for a plan. */
  wanted: boolean;
  plan?: Plan;
  error?: string;
  /** Returns the job's expected number of machines in use. It throws if more would be lost by now than was shown. */
  agree: () => Promise<{ expect_in_use?: string }>;
}

const isHarmed = (group: PlanGroup) => group.destroys_data || group.stops_system || group.firmware.length > 0;
const total = (parts: { count: number }[] = []) => parts.reduce((sum, part) => sum + part.count, 0);
const costs = (plan: Plan) => [
  plan.in_use,
  plan.lost,
  total(plan.groups.filter(isHarmed)),
  total(plan.notices?.filter(({ asks }) => asks)),
];

/** Reports whether a plan loses more than the one that the user has seen. */
const exceeds = (plan: Plan, seen: Plan) => costs(plan).some((cost, n) => cost > costs(seen)[n]);

/** Reads a plan, and again whenever key changes. Without a key there is none. */
export function useForecast(key: string | undefined, read: () => Promise<Plan>): Forecast {
  const [result, setResult] = useState<{ key?: string; plan?: Plan; error?: string }>({});
  const pause = useRef(0);
  useLayoutEffect(() => {
    let current = true;
    const load = async () => {
      const outcome = await read().then(
        (plan) => ({ plan }),
        (error) => ({ error: messageOf(error) }),
      );
      if (current) setResult({ key, ...outcome });
    };
    const timer = key === undefined ? undefined : setTimeout(load, pause.current);
    pause.current = PAUSE_MS;
    return () => {
      current = false;
      clearTimeout(timer);
    };
  }, [key]);
  const { plan, error } = result.key === key ? result : ({} as typeof result);

  async function agree() {
    // Without a plan there is no number to expect.
    const now = key === undefined ? undefined : await read().catch(() => plan);
    if (!now) return {};
    if (plan && exceeds(now, plan)) {
      setResult({ key, plan: now });
      throw new Error("The nodes have changed, and more would be lost. Nothing was sent. Read the losses again.");
    }
    return { expect_in_use: String(now.in_use) };
  }

  return { wanted: key !== undefined, plan, error, agree };
}
