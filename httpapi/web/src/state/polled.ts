// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// What the watch does not carry: the role, the cluster and its holds, allocations, problems, the columns that change without a commit, and those that the user has added.

import { computed, effect, signal, untracked } from "@preact/signals";
import { challenge, get, list, serverNow } from "../api/http";
import type { Allocation, Cluster, Member } from "../api/types";
import { BMC_FIELDS, bmcOf } from "../model/bmc";
import type { Fleet } from "../model/columns";
import { findField } from "../model/fields";
import { text } from "../model/format";
import { HARDWARE_FIELDS, machineOf } from "../model/hardware";
import { HEALTH_FIELD, toHealth } from "../model/health";
import { listed, liveColumnsRead, readSelected, readWantedFields, selector, wantedFields } from "./fields";
import { loaded, mergeAllocations, mergeColumns, rows } from "./fleet";
import { keptOff, readHolds, readStops } from "./holds";
import { Poller } from "./poller";
import { readProblems } from "./problems";
import { query, route } from "./route";
import { may, me, readSession } from "./session";
import { placement } from "./watch";

/** The cluster's members and health. */
export const cluster = signal<Cluster | undefined>(undefined);

/** Reports whether the cluster has lost touch with a conductor. */
export const isLost = ({ state }: Member) => state === "gone" || state === "cut";

const onClusterPage = computed(() => route.value.page === "cluster");

/** Keeps cluster current. */
export const clusterPoller = new Poller(
  async () => {
    if (may("cluster:get")) cluster.value = await get<Cluster>("x/cluster");
  },
  () => (onClusterPage.value ? 500 : 10_000),
);

const LIVE_FIELDS = ["conductor", "power_interface", "power_confirmed_at"];

/** Reads some columns, and health if the list of fields has it. */
const getWithHealth = (names: string[]) =>
  get<Fleet>(`x/fleet?fields=${findField(listed.value, HEALTH_FIELD) ? [...names, HEALTH_FIELD] : names}`);

/** Also reads the addresses of BMCs and the hardware, once: they would slow the first paint, and the watch keeps them current. */
async function readLiveColumns() {
  const asked = serverNow();
  const withBMCs = rows.value.some((row) => row.bmc === undefined);
  const fleet = await getWithHealth([...LIVE_FIELDS, ...(withBMCs ? [...BMC_FIELDS, ...HARDWARE_FIELDS] : [])]);
  const interval = me.value?.sync_power_state_interval ?? 60;
  await mergeColumns(fleet, (row, fields) => {
    // The power sync never reads fake hardware, whose age would grow until it counted as silent.
    const confirmed = fields.power_interface !== "fake" && text(fields.power_confirmed_at);
    if (withBMCs && row.bmc === undefined) {
      row.bmc = bmcOf(fields);
      row.machine = machineOf(fields);
    }
    row.conductor = text(fields.conductor);
    row.health = toHealth(text(fields[HEALTH_FIELD]));
    row.confirm(confirmed ? Math.round((asked - Date.parse(confirmed)) / 1000) : null, interval);
  });
  liveColumnsRead.value = true;
}

// A pause of one millisecond a node keeps the load on the server the same for any fleet.
const pause = () => Math.max(5000, rows.value.length);
const columnsPoller = new Poller(readLiveColumns, pause);

const fieldsPoller = new Poller(readWantedFields, pause);

const selectorPoller = new Poller(readSelected, () => pause() / 5);

const sessionPoller = new Poller(readSession, () => 5000);

const problemsPoller = new Poller(readProblems, pause);

/** Keeps holds current. */
export const holdsPoller = new Poller(readHolds, pause);

const stopsPoller = new Poller(readStops, () => pause() / 5);
const anyKeptOff = computed(() => keptOff.value.length > 0);

/** Reads health and problems now, because a page knows that they have changed. */
export function refreshHealth() {
  columnsPoller.refresh();
  problemsPoller.refresh();
}

// Only the search needs all allocations, and a project cannot watch them.
const searching = computed(() => query.value !== "");
const allocationsPoller = new Poller(async () => {
  if (searching.value && may("allocation:get"))
    mergeAllocations(await list<Allocation>("allocations", "state=active&fields=uuid,name,node_uuid"));
}, pause);

/** Polls from the moment the fleet is loaded until the session ends. */
export function startPolling() {
  const pollers = [
    clusterPoller,
    columnsPoller,
    fieldsPoller,
    selectorPoller,
    sessionPoller,
    problemsPoller,
    holdsPoller,
    stopsPoller,
    allocationsPoller,
  ];
  effect(() => {
    if (challenge.value) pollers.forEach((poller) => poller.stop());
    else if (loaded.value && placement.value) untracked(() => pollers.forEach((poller) => poller.refresh()));
  });
  wantedFields.subscribe(() => loaded.peek() && fieldsPoller.refresh());
  selector.subscribe(() => loaded.peek() && selectorPoller.refresh());
  anyKeptOff.subscribe(() => stopsPoller.refresh());
  searching.subscribe((begun) => begun && allocationsPoller.refresh());
  onClusterPage.subscribe((open) => open && clusterPoller.refresh());
}
