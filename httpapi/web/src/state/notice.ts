// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";
import { messageOf } from "../api/http";

/** The message at the bottom of the page. */
export const notice = signal<{ text: string; failed?: boolean; link?: string } | undefined>(undefined);

/** Shows a message for some seconds. */
export function announce(text: string, link?: string) {
  const shown = (notice.value = { text, link });
  setTimeout(() => {
    if (notice.value === shown) notice.value = undefined;
  }, 6000);
}

/** Reports the outcome of a request. An error stays until it is dismissed. */
export async function report(work: Promise<unknown>, success?: string) {
  try {
    await work;
    if (success) announce(success);
  } catch (error) {
    notice.value = { text: messageOf(error), failed: true };
  }
}
