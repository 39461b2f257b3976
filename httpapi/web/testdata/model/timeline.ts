// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { describeEvent, segments, stepsReached, type TimelineEvent } from "../../src/model/timeline";
import { equal, test } from "./harness";

const event = (ms: number, kind: string, rest: Partial<TimelineEvent> = {}) => ({
  time: new Date(ms).toISOString(),
  kind,
  failed: false,
  ...rest,
});
const bars = (events: TimelineEvent[], start: number) =>
  segments(events, "power", "now", { start, end: 100 }).map(({ value, start, end }) => `${value} ${start}-${end}`);

test("bars begin with the oldest event and are cut to the span", () => {
  const events = [event(10, "request"), event(40, "power", { from: "off", to: "on" })];
  equal(bars(events, 0), ["off 10-40", "on 40-100"]);
  equal(bars(events, 50), ["on 50-100"]);
  equal(bars(events.slice(0, 1), 0), ["now 10-100"]);
  equal(bars([], 0), []);
});

test("bars do not overlap when clocks disagree", () => {
  equal(bars([event(10, "power", { to: "a" }), event(50, "power", { to: "b" }), event(40, "power", { to: "c" })], 0), [
    "a 10-50",
    "c 50-100",
  ]);
});

test("steps are those of the latest operation, also after an abort", () => {
  const step = (step: string) => event(0, "operation", { step });
  const request = (target: string) => event(0, "request", { text: `provision target=${target}` });
  const events = [step("erasing"), request("active"), step("booting"), step("writing"), step("writing"), request("abort")];
  equal(stepsReached(events), ["booting", "writing"]);
});

test("a BMC that falls silent does not read as a power-off", () => {
  equal(describeEvent(event(0, "power", { from: "power off" })), "power off → unknown");
  equal(describeEvent(event(0, "power", { to: "power on" })), "unknown → power on");
  equal(describeEvent(event(0, "provision", { to: "enroll" })), "enroll");
});
