// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// The page behind the URL of a graphical console. The token in the URL is its only credential.

// @ts-expect-error noVNC publishes no types
import RFB from "@novnc/novnc";
import "./vnc.css";

const RETRY_MS = 2000;

const home = document.querySelector("a")!;
const heading = document.querySelector("h1")!;
const status = document.querySelector("p")!;
const reset = document.querySelector("button")!;
const screen = document.querySelector("main")!;

// Only the query of `path` is used, so a link cannot point the page at another address.
const path = new URLSearchParams(location.search).get("path");
const endpoint = new URL("../websockify", location.href);
endpoint.search = path?.split("?")[1] ?? location.search;

/** Checks the token and opens the screen. Failures other than a refusal are retried. */
async function connect() {
  try {
    const answer = await fetch(endpoint);
    const body = await answer.json();
    if (answer.ok) show(body.name, body.may_write);
    else if (answer.status === 400 || answer.status === 403) status.textContent = JSON.parse(body.error_message).faultstring;
    else retry();
  } catch {
    retry();
  }
}

function retry() {
  status.textContent = "Disconnected; trying again";
  reset.hidden = true;
  setTimeout(connect, RETRY_MS);
}

function show(name: string, mayWrite: boolean) {
  heading.textContent = name;
  document.title = `${name} · Ferrite`;
  home.hash = `node=${endpoint.searchParams.get("node")}`;

  const viewer = new RFB(screen, endpoint.href.replace(/^http/, "ws"));
  Object.assign(viewer, { viewOnly: !mayWrite, scaleViewport: true, showDotCursor: true, background: "transparent" });
  Object.assign(screen.querySelector("canvas")!, { tabIndex: 0, role: "application", ariaLabel: `Screen of ${name}` });
  reset.onclick = () => confirm(`Send Ctrl+Alt+Del to ${name}? It may reboot.`) && viewer.sendCtrlAltDel();
  viewer.addEventListener("disconnect", retry);
  viewer.addEventListener("securityfailure", (event: CustomEvent) => {
    viewer.removeEventListener("disconnect", retry); // each attempt would start a container
    status.textContent = `No screen: ${event.detail.reason}. Reload to try again.`;
  });
  viewer.addEventListener("connect", () => {
    status.textContent = mayWrite ? "Connected; Ctrl+F6 leaves the screen" : "Connected, read only";
    reset.hidden = !mayWrite;
    viewer.focus();
  });
}

function leaveScreen(event: KeyboardEvent) {
  if (!event.ctrlKey || event.key !== "F6") return;
  event.preventDefault();
  event.stopPropagation();
  home.focus();
}

screen.addEventListener("keydown", leaveScreen, { capture: true });
connect();
