// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";
import { APIError, backoff, challenge, get, messageOf, openSocket } from "../api/http";
import type { Cluster, Me, WatchMessage } from "../api/types";
import type { Fleet } from "../model/columns";
import { type PlaceFields, ROW_FIELDS } from "../model/row";
import { applyChanges, replaceFleet } from "./fleet";
import { me } from "./session";

/** Whether the page follows the fleet. */
export const connection = signal<"connecting" | "live" | "offline">("connecting");

/** Why the last attempt to connect failed. */
export const connectionError = signal("");

/** Changes when nodes move between conductors without a commit. */
export const placement = signal("");

const PLACE_FIELDS: PlaceFields = { site: "extra.site", rack: "extra.rack", unit: "extra.unit" };

/** The server sends a heartbeat every 15 s. */
const SILENCE_MS = 35_000;

/** Follows one socket until it ends. Returns the revision to resume from, or undefined if the fleet must be read again. */
function follow(from: number, fields: string, places: PlaceFields): Promise<number | undefined> {
  return new Promise((resolve) => {
    const socket = openSocket(`x/watch?from=${from}&fields=${fields}`);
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
      applyChanges(message.changes, places);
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

/** Reads the fleet and keeps it current until the session ends. */
export async function watchFleet() {
  let revision: number | undefined;
  let failures = 0;
  while (!challenge.value) {
    try {
      me.value = await get<Me>("x/me");
      const places = me.value.place ?? PLACE_FIELDS;
      const fields = encodeURIComponent([...new Set([...ROW_FIELDS, ...Object.values(places)])].join(","));
      if (revision === undefined) {
        const fleet = await get<Fleet>(`x/fleet?fields=${fields}`);
        replaceFleet(fleet, places);
        placement.value = fleet.placement;
        revision = fleet.revision;
      }
      revision = await follow(revision, fields, places);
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
