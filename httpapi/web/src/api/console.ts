// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { backoff, openSocket } from "./http";

/** The state of a console as its socket reports it. */
export interface ConsoleStatus {
  state: string;
  reason?: string;
  mode?: string;
  may_write?: boolean;
  viewers?: { user: string; mode: string }[];
  viewer_count?: number;
}

/** Receives what a console socket delivers. */
export interface ConsoleListener {
  output(bytes: Uint8Array): void;
  marker(time: string, text: string): void;
  status(status: ConsoleStatus): void;
}

const MAX_MESSAGE = 16_384;

/** A node's console. After a break it reconnects and resumes at the next byte. */
export class ConsoleSocket {
  private socket!: WebSocket;
  private epoch = "";
  private offset = 0;
  private readOnly = false;
  private failures = 0;
  private timer = 0;
  /** Why the conductor has ended the socket. It outlasts the next attempts, whose refusals a browser hides. */
  private reason?: string;

  constructor(
    private uuid: string,
    private listener: ConsoleListener,
  ) {
    this.connect();
  }

  /** Types text. Input is dropped while the socket is down, because late keystrokes could do harm. */
  type(text: string) {
    if (this.readOnly || this.socket.readyState !== WebSocket.OPEN) return;
    const bytes = new TextEncoder().encode(text);
    for (let at = 0; at < bytes.length; at += MAX_MESSAGE) this.socket.send(bytes.subarray(at, at + MAX_MESSAGE));
  }

  /** Sends a break, changes the mode or reopens the line. */
  control(message: { type: "break" | "reopen" } | { type: "mode"; mode: "read" | "write" | "steal" }) {
    if (this.socket.readyState === WebSocket.OPEN) this.socket.send(JSON.stringify(message));
  }

  /** Closes the socket for good. */
  close() {
    clearTimeout(this.timer);
    this.socket.onclose = this.socket.onmessage = null;
    this.socket.close();
  }

  private connect() {
    const query = new URLSearchParams();
    if (this.epoch) query.set("from", `${this.epoch}:${this.offset}`);
    if (this.readOnly) query.set("mode", "read");
    this.socket = openSocket(`x/nodes/${this.uuid}/console?${query}`);
    this.socket.binaryType = "arraybuffer";
    this.socket.onmessage = ({ data }) => {
      if (data instanceof ArrayBuffer) {
        this.offset += data.byteLength;
        return this.listener.output(new Uint8Array(data));
      }
      const event = JSON.parse(data);
      if (event.position) {
        const [epoch, offset] = event.position.split(":");
        this.epoch = epoch;
        this.offset = Number(offset);
      }
      if (event.type === "marker") this.listener.marker(event.time, event.text);
      if (event.type === "error") this.reason = event.error.message;
      if (event.type === "status") {
        this.failures = 0;
        this.reason = undefined;
        this.readOnly = event.mode === "read";
        this.listener.status(event);
      }
    };
    this.socket.onclose = () => {
      this.listener.status({ state: "reconnecting", reason: this.reason });
      this.timer = setTimeout(() => this.connect(), backoff(this.failures++));
    };
  }
}
