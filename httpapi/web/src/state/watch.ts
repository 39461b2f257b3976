// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";
import { APIError, backoff, challenge, get, messageOf, openSocket } from "../api/http";
import type { Cluster, WatchMessage } from "../api/types";
import { BMC_FIELDS } from "../model/bmc";
import type { Fleet } from "../model/columns";
import { HARDWARE_FIELDS } from "../model/hardware";
import { ROW_FIELDS } from "../model/row";
import { readFieldList } from "./fields";
import { applyNodeChanges, replaceFleet } from "./fleet";
import { applyJobChanges, readJobs } from "./jobs";
import { may, me, readSession } from "./session";
import { throttled } from "./throttle";

/** Whether the page follows the fleet. */
export const connection = signal<"connecting" | "live" | "offline">("connecting");

/** Why the last attempt to connect failed. */
export const connectionError = signal("");

/** Changes when nodes move between conductors without a commit. */
export const placement = signal("");

/** Changes when any port does. */
export const portsVersion = signal(0);
const portsChanged = throttled(() => portsVersion.value++);

/** The server sends a heartbeat every 15 s. */
const SILENCE_MS = 35_000;

/** Follows one socket until it ends. Returns the revision to resume from, or undefined if the fleet must be read again. */
function follow(from: number): Promise<number | undefined> {
  return new Promise((resolve) => {
    const kinds = ["nodes", may("bulk:get") && "x/bulk", me.value?.system && may("port:list") && "ports"].filter(Boolean);
    const socket = openSocket(`x/watch?from=${from}&kinds=${kinds}&fields=${ROW_FIELDS},${BMC_FIELDS},${HARDWARE_FIELDS}`);
    // A browser hides the status of a refused upgrade, so a socket without any message counts as a 410.
    let revision: number | undefined;
    const end = () => {
      clearTimeout(watchdog);
      removeEventListener("offline", end);
      socket.onclose = socket.onmessage = null;
      socket.close();
      resolve(revision);
    };
    let watchdog = setTimeout(end, SILENCE_MS);
    addEventListener("offline", end);
    socket.onclose = end;
    socket.onmessage = ({ data }) => {
      const message: WatchMessage = JSON.parse(data);
      if (message.error) {
        if (message.error.code === 410) revision = undefined;
        return end();
      }
      clearTimeout(watchdog);
      watchdog = setTimeout(end, SILENCE_MS);
      revision = message.revision;
      const changesOf = (kind: string) => message.changes.filter((change) => change.kind === kind);
      applyNodeChanges(changesOf("nodes"));
      applyJobChanges(changesOf("x/bulk"));
      if (changesOf("ports").length) portsChanged();
      placement.value = message.placement;
      connection.value = "live";
    };
  });
}

/** A conductor without a quorum refuses the socket, and the browser hides that reason. */
async function whyNoSocket(): Promise<string> {
  const cluster = await get<Cluster>("x/cluster").catch(() => undefined);
  return cluster && !cluster.quorum
    ? "No quorum: too few conductors are reachable, so nothing can be changed."
    : "The WebSocket for live changes did not open.";
}

/** Reads the session, the fleet and the jobs, and returns the revision from which to watch. */
async function readSnapshot(): Promise<number> {
  // If the list of fields cannot be read, the page has fewer columns until it reads the fleet again.
  const [fleet] = await Promise.all([get<Fleet>(`x/fleet?fields=${ROW_FIELDS}`), readSession(), readFieldList().catch(() => {})]);
  placement.value = "";
  replaceFleet(fleet);
  await readJobs();
  // This starts the pollers, which would have competed with the first paint.
  placement.value = fleet.placement;
  return fleet.revision;
}

/** Reads the fleet and keeps it current until the session ends. */
export async function watchFleet() {
  let revision: number | undefined;
  let failures = 0;
  while (!challenge.value) {
    try {
      if (revision === undefined) revision = await readSnapshot();
      else await readSession();
      revision = await follow(revision);
      if (connection.value !== "live") throw new Error(await whyNoSocket());
      // The server ends every stream after some minutes, which is no reason to alarm anybody.
      connection.value = "connecting";
      failures = 0;
    } catch (error) {
      // The user has lost every role, or the host name is not allowed.
      if (error instanceof APIError && error.status === 403) challenge.value = "forbidden";
      connectionError.value = messageOf(error);
      connection.value = "offline";
      failures++;
      // The address may come back with a restored or a new log, in which the revision means something else.
      revision = undefined;
    }
    await new Promise((resolve) => setTimeout(resolve, backoff(failures)));
  }
}
