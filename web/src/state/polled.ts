// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// What the watch does not carry: the cluster, jobs, and the columns that change without a commit.

import { computed, effect, signal, untracked } from "@preact/signals";
import { challenge, get, serverNow } from "../api/http";
import type { Cluster, Job } from "../api/types";
import type { Fleet } from "../model/columns";
import { text } from "../model/format";
import { loaded, mergeColumns, rows } from "./fleet";
import { Poller } from "./poller";
import { route } from "./route";
import { may, me } from "./session";
import { placement } from "./watch";

/** The cluster's members and health. */
export const cluster = signal<Cluster | undefined>(undefined);

/** The newest bulk jobs. */
export const jobs = signal<Job[]>([]);

/** Reports whether a job has not ended. */
export const isRunning = (job: Job) => job.state === "running" || job.state === "canceling";

const onClusterPage = computed(() => route.value.page === "cluster");

/** Keeps cluster current. */
export const clusterPoller = new Poller(
  async () => {
    if (may("cluster:get")) cluster.value = await get<Cluster>("x/cluster");
  },
  () => (onClusterPage.value ? 700 : 10_000),
);

/** Keeps jobs current. */
export const jobsPoller = new Poller(
  async () => {
    if (may("bulk:get")) jobs.value = (await get<{ jobs: Job[] }>("x/bulk?limit=100")).jobs;
  },
  () => (jobs.value.some(isRunning) ? 700 : 3000),
);

async function readLiveColumns() {
  const asked = serverNow();
  const fleet = await get<Fleet>("x/fleet?fields=conductor,power_confirmed_at");
  const interval = me.value?.sync_power_state_interval ?? 60;
  mergeColumns(fleet, (row, field) => {
    const confirmed = text(field("power_confirmed_at"));
    row.conductor = text(field("conductor"));
    row.confirm(confirmed ? (asked - Date.parse(confirmed)) / 1000 : null, interval);
  });
}

// A pause of one millisecond a node keeps the load on the server the same for any fleet.
const columnsPoller = new Poller(readLiveColumns, () => Math.max(5000, rows.value.length));

/** Polls from the moment the fleet is loaded until the session ends. */
export function startPolling() {
  const pollers = [clusterPoller, jobsPoller, columnsPoller];
  effect(() => {
    if (challenge.value) pollers.forEach((poller) => poller.stop());
    else if (loaded.value && placement.value) untracked(() => pollers.forEach((poller) => poller.refresh()));
  });
  onClusterPage.subscribe((open) => open && clusterPoller.refresh());
}
