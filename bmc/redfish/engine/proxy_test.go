// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"strings"
	"testing"
)

// Sites set the variables for image downloads, and their proxies do not reach the BMCs.
func TestProxyVariablesNeedTheSetting(t *testing.T) {
	t.Setenv("HTTPS_PROXY", "http://proxy.invalid:3128")
	t.Setenv("https_proxy", "http://proxy.invalid:3128")
	t.Setenv("NO_PROXY", "near.invalid")
	t.Setenv("no_proxy", "near.invalid")
	open := func(use bool, host string) *Client {
		cfg := Defaults()
		cfg.UseProxy = cfg.UseProxy || use
		e := New(cfg)
		t.Cleanup(func() { e.Close(context.Background()) })
		return e.Open(Place{Endpoint: Endpoint{host, 443}})
	}
	if open(true, "far.invalid").proxy == nil || open(true, "near.invalid").proxy != nil {
		t.Error("with the setting, NO_PROXY does not decide")
	}
	if c := open(false, "far.invalid"); c.proxy != nil || !strings.Contains(c.advise(context.DeadlineExceeded).Error(), "redfish.use_proxy") {
		t.Error("by default the proxy is used, or a failure does not name the setting")
	}
}
