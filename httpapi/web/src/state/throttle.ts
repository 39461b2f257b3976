// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** The least time between two updates of the page by the watch. */
const PAUSE_MS = 200;

/** Returns a function that runs the task at once or, if it has just run, once after a pause. */
export function throttled(task: () => void): () => void {
  let pausing = false;
  let due = false;
  return function request() {
    due = pausing;
    if (pausing) return;
    pausing = true;
    setTimeout(() => {
      pausing = false;
      if (due) request();
    }, PAUSE_MS);
    task();
  };
}
