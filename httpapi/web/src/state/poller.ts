// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** Repeats a task with a pause after each run. Runs never overlap, and a hidden tab runs only when asked to. */
export class Poller {
  private timer = 0;
  private running = false;
  private again = false;
  private stopped = false;

  /** A pause of 0 ms runs the task only on refresh. */
  constructor(
    private task: () => Promise<void>,
    private pause: () => number,
  ) {}

  /** Runs the task now, or after the run in progress. */
  async refresh() {
    this.again = true;
    if (this.running) return;
    clearTimeout(this.timer);
    this.running = true;
    while (this.again && !this.stopped) {
      this.again = false;
      // The last answer stays, and the header shows a lost connection.
      await this.task().catch(() => {});
    }
    this.running = false;
    this.schedule(this.pause());
  }

  /** Ends the polling for good. */
  stop() {
    this.stopped = true;
    clearTimeout(this.timer);
  }

  private schedule(pause: number) {
    if (pause && !this.stopped) this.timer = setTimeout(() => (document.hidden ? this.schedule(1000) : this.refresh()), pause);
  }
}
