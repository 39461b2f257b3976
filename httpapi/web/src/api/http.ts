// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";

/** A failed request. Status 0 means that no answer came. */
export class APIError extends Error {
  constructor(
    readonly status: number,
    message: string,
    /** The conductor's name for the cause, or "". */
    readonly code = "",
    /** Whether the request is known to have changed nothing. */
    readonly unchanged = status >= 400 && status < 500,
  ) {
    super(message);
  }
}

/** Why there is no session: the strategy that answered 401, or "forbidden". It is "" while the session holds. */
export const challenge = signal("");

/** The conductor's auth_strategy, once it has refused a request. */
export const authStrategy = signal("");

/** A conductor answers within 90 s, if only that it is still reading a BMC. */
const TIMEOUT_MS = 100_000;

let clockOffset = 0;

/** Returns the conductor's time, so that a wrong clock in the browser does not make nodes look stale. */
export const serverNow = () => Date.now() + clockOffset;

/** Resolves a path below /v1 against the page's address, which keeps a reverse proxy's prefix. */
export const apiURL = (path: string) => new URL(`../v1/${path}`, location.href).href;

/** Opens a WebSocket to a path below /v1. */
export const openSocket = (path: string) => new WebSocket(apiURL(path).replace(/^http/, "ws"));

/** Returns a random pause that grows with the number of failures, from 0.3 s to 5 s. */
export const backoff = (failures: number) => 300 + Math.random() * Math.min(4700, 200 * 2 ** failures);

/** Encodes bytes as base64. */
export const base64 = (bytes: Uint8Array) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));

/** Returns the message of anything thrown. */
export const messageOf = (error: unknown) => (error instanceof Error ? error.message : String(error));

function refusal(response: Response, body: string): APIError {
  try {
    const answer = JSON.parse(body);
    const message = answer.error?.message ?? JSON.parse(answer.error_message).faultstring;
    const { status, headers } = response;
    return new APIError(status, message, headers.get("Ferrite-Error-Code") ?? "", status < 500 || headers.has("Ferrite-Unchanged"));
  } catch {
    return new APIError(response.status, `The server answered ${response.status} ${response.statusText}.`);
  }
}

/** Sends a request and returns its JSON answer. It throws an APIError. */
export async function request<T = void>(method: string, path: string, body?: unknown, headers: Record<string, string> = {}): Promise<T> {
  const sent = Date.now();
  const response = await fetch(apiURL(path), {
    method,
    cache: "no-store",
    signal: AbortSignal.timeout(TIMEOUT_MS),
    body: JSON.stringify(body),
    headers: {
      "Content-Type": "application/json",
      "X-OpenStack-Ironic-API-Version": "latest",
      "Ferrite-Extensions": "1",
      "Ferrite-UI": "1",
      ...headers,
    },
  }).catch(() => {
    throw new APIError(
      0,
      method === "GET" ? "The conductor does not answer." : "The conductor did not answer. The request may have been carried out.",
    );
  });
  // The Date header is up to 2 s old, so only a larger difference counts.
  const date = Date.parse(response.headers.get("Date") ?? "");
  clockOffset = date > Date.now() || date < sent - 3000 ? date + 1000 - Date.now() : 0;
  authStrategy.value = response.headers.get("Ferrite-Auth") ?? authStrategy.value;
  if (response.status === 401) challenge.value = response.headers.get("Ferrite-Auth") ?? "http_basic";
  const answer = await response.text();
  if (response.headers.get("Ferrite-Error-Code") === "reading_pending") return request(method, path, body, headers);
  if (!response.ok) throw refusal(response, answer);
  return answer ? JSON.parse(answer) : (undefined as T);
}

/** Reads a path below /v1. */
export const get = <T>(path: string) => request<T>("GET", path);

/** Reads all pages of a collection. The links to further pages are not followed, because they lack a reverse proxy's prefix. */
export async function list<T extends { uuid: string }>(collection: string, query: string): Promise<T[]> {
  const all: T[] = [];
  for (let marker = ""; ; marker = `&marker=${all.at(-1)!.uuid}`) {
    const page = await get<Record<string, unknown>>(`${collection}?${query}${marker}`);
    const items = page[collection] as T[];
    all.push(...items);
    if (!page.next || !items.length) return all;
  }
}
