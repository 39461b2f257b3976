// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";
import { APIError, base64, request } from "./http";

/** What the requests of one dialog share. */
interface Scope {
  /** The idempotency keys of its requests that have not succeeded, and how often each was sent. */
  keys: Map<string, { key: string; sent: number }>;
  /** Whether one of them may have been carried out. */
  unanswered?: boolean;
  /** That of the plan which the user has confirmed. */
  asOf?: string;
}

let dialog: Scope | undefined;

/** Counts the requests that the conductor has refused because their plan was out of date. */
export const outdatedPlans = signal(0);

/** Begins or ends the requests of a dialog. Without one, each request is a new one. */
export function scopeChanges(open: boolean) {
  dialog = open ? { keys: new Map() } : undefined;
}

/** Reports whether the dialog is about to repeat a request whose outcome is not known. Any new check would find that request's work. */
export const isRepeat = () => !!dialog?.unanswered;

/** Limits the dialog's requests to the instances that a plan has shown. */
export function confirmPlan(asOf?: string) {
  if (dialog) dialog.asOf = asOf;
}

/** Sends a request that must not take effect twice. When a dialog repeats it, it gets the first outcome. */
export async function change<T = void>(method: string, path: string, body?: Record<string, unknown>): Promise<T> {
  const scope: Scope = dialog ?? { keys: new Map() };
  const what = [method, path, body?.verb, body?.target].join(" ");
  // Without HTTPS, a browser has no crypto.randomUUID.
  const { key, sent } = scope.keys.get(what) ?? { key: base64(crypto.getRandomValues(new Uint8Array(18))), sent: 0 };
  scope.keys.set(what, { key, sent: sent + 1 });
  try {
    const answer = await request<T>(method, path, body, {
      "Idempotency-Key": key,
      ...(sent > 0 && { "Ferrite-Repeat": String(sent) }),
      ...(scope.asOf && { "Ferrite-As-Of": scope.asOf }),
    });
    scope.keys.delete(what);
    return answer;
  } catch (error) {
    const refusal = error instanceof APIError && error.unchanged ? error : undefined;
    scope.unanswered ||= !refusal;
    if (refusal?.code === "in_use_exceeded") outdatedPlans.value++;
    if (refusal?.code !== "idempotency_key_reused") throw error;
    throw new Error("The first request was carried out, so this different one was not. Close the dialog, and look at the result.");
  }
}
