// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";

const media = matchMedia("(max-width: 600px)");

/** Whether the screen is as narrow as a phone's. styles/phone.css has the same limit. */
export const onPhone = signal(media.matches);
media.addEventListener("change", () => (onPhone.value = media.matches));
