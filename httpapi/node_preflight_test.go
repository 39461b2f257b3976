// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/preflight"
	"ferrite/httpapi"
	"ferrite/node"
	"ferrite/node/flowplan"
)

// oneFile is a planner whose deployments need one file.
type oneFile struct{}

func (oneFile) Plan(n *node.Node, m node.SetProvision) flowplan.Plan {
	if !m.Deploys() {
		return flowplan.Plan{Node: n}
	}
	return flowplan.Plan{Node: n, Flows: []flowplan.Flow{{Kind: node.FlowDeploy, Uses: []node.Use{node.UseImage}, Files: []node.File{{Use: node.UseImage}}}}}
}

func (oneFile) Validate(*node.Node) map[string]node.Validity {
	return map[string]node.Validity{"boot": {OK: true}, "deploy": {OK: true}}
}

// withFiles makes the check of a deployment's files the test's.
func withFiles(failFlows bool, check func() error) func(*httpapi.Config) {
	find := func(context.Context, node.File) error { return check() }
	return func(c *httpapi.Config) {
		c.Preflight, c.FailFlows = &preflight.Checker{Planner: oneFile{}, Find: find}, failFlows
	}
}

func noImage() error { return errors.New("the image is missing") }

func TestAMissingFileIsRefusedOrFailsTheFlowWithTheSameText(t *testing.T) {
	w := driveWorld(t, &countedDrives{}, withFiles(false, noImage))
	require.Contains(t, w.want(http.StatusOK, http.MethodGet, "/v1/nodes/n/validate", "").text, `"deploy":{"result":false,"reason":"the image is missing"}`)
	const text = ". Error: the image is missing"
	require.Contains(t, w.want(http.StatusBadRequest, http.MethodPut, provisionN, `{"target":"active"}`).text, text)

	drives := &countedDrives{}
	w = driveWorld(t, drives, withFiles(true, noImage))
	w.want(http.StatusBadRequest, http.MethodPut, provisionN, `{"target":"rebuild"}`)
	w.want(http.StatusAccepted, http.MethodPut, provisionN, `{"target":"active","configdrive":{"user_data":"#cloud-config"}}`)
	n := w.want(http.StatusOK, http.MethodGet, "/v1/nodes/n", "")
	require.Equal(t, "deploy failed", n.get("provision_state"))
	require.Contains(t, n.get("last_error"), text)
	require.Zero(t, drives.stashed.Load())
}

func TestValidateDoesNotWaitForEverForAServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // the server's idle workers end after it
		answer := make(chan error)
		defer close(answer)
		var asked atomic.Int32
		w := driveWorld(t, &countedDrives{}, withFiles(false, func() error { asked.Add(1); return <-answer }))
		require.Contains(t, w.want(http.StatusOK, http.MethodGet, "/v1/nodes/n/validate", "").text, `"deploy":{"result":true,"reason":"Warning: the files`)
		require.EqualValues(t, 1, asked.Load())
	})
}
