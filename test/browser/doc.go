// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package test walks through the dashboard in Chromium, against real conductor processes and simulated machines.
//
// "make browser" runs it. FERRITE_BIN names the binary, and without it the tests are skipped. With SCREENSHOTS=DIR, each page that is
// checked for accessibility is saved there in both themes, and so is the page of a failed test.
//
// The tests of the company sign-in need Node.js 20 or later. They install npm's oidc-provider into the user's cache folder.
package test
