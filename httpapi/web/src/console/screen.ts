// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// This module holds xterm.js and is loaded with the first console.

import { FitAddon } from "@xterm/addon-fit";
import { SearchAddon } from "@xterm/addon-search";
import { Terminal } from "@xterm/xterm";
import { clock } from "../model/format";
import { palette } from "../state/preferences";
import "./xtermStyles";

const FONT = '"JetBrains Mono Variable", monospace';
const ANSI_COLOURS = ["Black", "Red", "Green", "Yellow", "Blue", "Magenta", "Cyan", "White"];

// xterm measures its cells once, so the font must be there first.
await document.fonts.load(`12px ${FONT}`).catch(() => {});

function themeOf(colour: (token: string) => string) {
  const theme: Record<string, string> = {
    background: colour("--term"),
    foreground: colour("--text"),
    cursor: colour("--text"),
    cursorAccent: colour("--term"),
    selectionBackground: colour("--accent"),
  };
  for (const name of ANSI_COLOURS) theme[name.toLowerCase()] = theme[`bright${name}`] = colour(`--ansi-${name.toLowerCase()}`);
  return theme;
}

/** A terminal that fills an element and follows the theme. */
export class Screen {
  readonly terminal = new Terminal({
    fontFamily: FONT,
    fontSize: 12,
    lineHeight: 1.2,
    scrollback: 10_000,
    minimumContrastRatio: 4.5,
    linkHandler: { activate() {} },
  });
  readonly search = new SearchAddon();
  private observer: ResizeObserver;
  private unsubscribe: () => void;
  private atLineStart = true;

  constructor(host: HTMLElement) {
    const fit = new FitAddon();
    this.unsubscribe = palette.subscribe((colour) => (this.terminal.options.theme = themeOf(colour)));
    this.terminal.loadAddon(fit);
    this.terminal.loadAddon(this.search);
    this.terminal.open(host);
    this.terminal.textarea!.ariaLabel = "Console. Press Ctrl+F6 to leave it.";
    this.terminal.attachCustomKeyEventHandler((event) => {
      if (!event.ctrlKey || event.key !== "F6") return true;
      event.preventDefault();
      host.focus();
      return false;
    });
    this.ignoreQueries();
    fit.fit();
    this.observer = new ResizeObserver(() => fit.fit());
    this.observer.observe(host);
  }

  /** Shows output of the machine. */
  write(bytes: Uint8Array) {
    this.terminal.write(bytes);
    this.atLineStart = bytes.at(-1) === 0x0a;
  }

  /** Shows a line that does not come from the machine. */
  mark(time: string, text: string) {
    this.terminal.write(`${this.atLineStart ? "" : "\n"}\r\x1b[0;33m── ${clock(time)}  ${text.replace(/\p{Cc}/gu, " ")} ──\x1b[0m\r\n`);
    this.atLineStart = true;
  }

  /** Resets the terminal once it has processed what was written before. */
  clear() {
    this.terminal.write("\x1bc");
    this.atLineStart = true;
  }

  dispose() {
    this.observer.disconnect();
    this.unsubscribe();
    this.terminal.dispose();
  }

  /** Every viewer would answer a query, also an old one in the scrollback, and the machine would take that as typing. */
  private ignoreQueries() {
    const { parser } = this.terminal;
    for (const prefix of [undefined, "?", ">"]) {
      for (const query of [{ final: "c" }, { final: "n" }, { intermediates: "$", final: "p" }])
        parser.registerCsiHandler({ prefix, ...query }, () => true);
    }
    parser.registerDcsHandler({ intermediates: "$", final: "q" }, () => true);
    for (const colourCommand of [4, 10, 11, 12]) parser.registerOscHandler(colourCommand, () => true);
  }
}
