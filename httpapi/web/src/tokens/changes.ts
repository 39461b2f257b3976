// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";
import { holdsPoller } from "../state/polled";

/** Counts this page's attempts to change tokens, so that the list is read again. */
export const changes = signal(0);

/** Counts a request once it has ended. One that has failed may still have been carried out. */
export const counted = <T>(request: Promise<T>) =>
  request.finally(() => {
    changes.value++;
    holdsPoller.refresh();
  });
