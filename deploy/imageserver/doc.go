// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package imageserver gives HTTP clients the site's authorities and its login for the servers that hold images.
//
// # Usage
//
//	servers, err := imageserver.New(imageserver.Config{Strategy: "http_basic", User: u, Password: p, Hosts: []string{"images.example"}})
//	client := &http.Client{Transport: servers.Transport(&http.Transport{})}
//	servers.LogsIn("https://images.example/a.raw") // true: a machine could not read this URL itself
//
// The login goes only to the listed servers, compared by scheme, host and port. A request that has been at any other server gets none.
//
// # Concurrency
//
// Servers does not change, and may be used from any goroutine. A nil Servers has the system's authorities and no login.
//
// # Failure
//
// New refuses settings that cannot work. Errors never hold the login.
package imageserver
