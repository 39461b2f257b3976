// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { confirmPlan, isRepeat, outdatedPlans } from "../api/changes";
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
  /**
   * Limits the dialog's requests to the instances that were shown, and returns the job's expected number of them.
   * It throws if more would be lost by now than was shown.
   */
  agree: () => Promise<{ expect_in_use?: string }>;
}

const isHarmed = (group: PlanGroup) => group.destroys_data || group.stops_system || group.firmware.length > 0;
const total = (parts: { count: number }[] = []) => parts.reduce((sum, part) => sum + part.count, 0);
const costs = (plan: Plan) => [
  plan.in_use,
  plan.lost,
  total(plan.groups.filter(isHarmed)),
  total(plan.groups.filter(({ starts }) => starts)),
  total(plan.notices?.filter(({ asks }) => asks)),
];

/** Reports whether a plan loses more than the one that the user has seen. */
const exceeds = (plan: Plan, seen: Plan) => costs(plan).some((cost, n) => cost > costs(seen)[n]);

/** Reads a plan, and again whenever key changes or the conductor finds it out of date. Without a key there is none. */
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
  }, [key, outdatedPlans.value]);
  const { plan, error } = result.key === key ? result : ({} as typeof result);

  async function agree() {
    const now = key === undefined || isRepeat() ? plan : await read().catch(() => plan);
    // Without a plan there is no number to expect.
    if (!now) return {};
    const agreed = plan ?? now;
    const surprises = exceeds(now, agreed) || (!!error && now.in_use > 0);
    setResult({ key, plan: surprises ? now : agreed });
    if (surprises) throw new Error("More would be lost than was shown. Nothing was sent. Read the losses again.");
    confirmPlan(agreed.as_of);
    return { expect_in_use: String(agreed.in_use) };
  }

  return { wanted: key !== undefined, plan, error, agree };
}
