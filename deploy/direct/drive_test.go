// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/deploy/configdrive"
	"ferrite/node"
)

// storedDrives holds drives by the IDs of their references.
type storedDrives map[string]any

func (s storedDrives) Large(ref node.Large) (any, error) {
	if s[ref.ID] == nil {
		return nil, errors.New("it is damaged")
	}
	return s[ref.ID], nil
}

// installers are the ways in which a drive reaches an agent.
var installers = []struct{ driver, step, image string }{
	{"direct", "write_image", "http://127.0.0.1:1/disk"},
	{"direct", "site_step", "http://127.0.0.1:1/disk"},
	{"bootc", bootcStep, "oci://registry.example/os"},
	{"custom-agent", "install", ""},
}

// driveRig has the deploy drivers, and an agent that refuses every command.
type driveRig struct {
	drivers  map[string]*bmc.Driver
	agent    string
	commands chan string // other than the question for its hardware
}

func refuseCommand(w http.ResponseWriter) {
	w.WriteHeader(http.StatusBadRequest)
	_, _ = io.WriteString(w, `{"faultstring": "Invalid command"}`)
}

func newDriveRig(t *testing.T, drives DriveReader) *driveRig {
	rig := &driveRig{drivers: map[string]*bmc.Driver{}, commands: make(chan string, 8)}
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); r.Method == http.MethodPost && !strings.Contains(string(body), hardwareInfo) {
			rig.commands <- string(body)
		}
		refuseCommand(w)
	}))
	t.Cleanup(agent.Close)
	rig.agent = agent.URL
	descriptor := Describe(&Config{Drives: drives, MACs: func(string) []string { return []string{"52:54:00:00:00:01"} }})
	require.NoError(t, descriptor.Start(bmc.Host{}))
	for _, in := range descriptor.Interfaces {
		rig.drivers[in.Name] = in.New()
	}
	return rig
}

func (rig *driveRig) node(image, drive string) *node.Node {
	return &node.Node{
		ProvisionState: node.Deploying, Intent: &node.Intent{}, DriverInternalInfo: map[string]any{"agent_url": rig.agent, "agent_secret_token": "t"},
		InstanceInfo: map[string]any{
			"image_source": image, "image_checksum": "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
			"configdrive": node.Large{ID: drive, Key: "hush", Size: 2000},
		},
	}
}

func (rig *driveRig) run(ctx context.Context, driver, step string, n *node.Node, p bmc.Permit) error {
	_, err := rig.drivers[driver].Steps.RunStep(ctx, bmc.StepCall{Step: node.StepSpec{Interface: "deploy", Step: step, Agent: true}, Node: n, Permit: p})
	return err
}

func packedDrive(t *testing.T) string {
	text, err := configdrive.Pack(map[string]any{"user_data": "#cloud-config\n"}, configdrive.Node{})
	require.NoError(t, err)
	return text
}

func TestAnAgentGetsTheContentOfAStoredDrive(t *testing.T) {
	t.Parallel()
	text := packedDrive(t)
	rig := newDriveRig(t, storedDrives{"good": text})
	for _, row := range installers {
		n := rig.node(row.image, "good")
		require.NoError(t, rig.drivers[row.driver].Image.ValidateImage(n), row)
		require.NoError(t, rig.drivers[row.driver].Uses.CheckUse(t.Context(), n, node.UseImage), row)
		require.Error(t, rig.run(t.Context(), row.driver, row.step, n, nil), "this agent refuses everything")
		require.Len(t, rig.commands, 1, row)
		command := <-rig.commands
		assert.Contains(t, command, text, row)
		assert.NotContains(t, command, "hush", row)
	}
}

func TestAnUnreadableDriveFailsBeforeAnAgentIsCommanded(t *testing.T) {
	t.Parallel()
	rig := newDriveRig(t, storedDrives{"text": "no drive"})
	for _, row := range installers {
		n := rig.node(row.image, "damaged")
		require.ErrorContains(t, rig.drivers[row.driver].Uses.CheckUse(t.Context(), n, node.UseImage), "config drive cannot be read", row)
		require.NoError(t, rig.drivers[row.driver].Uses.CheckUse(t.Context(), n, node.UseAgent), "cleaning needs no drive")
		require.ErrorContains(t, rig.run(t.Context(), row.driver, row.step, n, nil), "config drive cannot be read", row)
		assert.Empty(t, rig.commands, row)
		err := rig.drivers[row.driver].Uses.CheckUse(t.Context(), rig.node(row.image, "text"), node.UseImage)
		assert.Equal(t, row.driver == "custom-agent", err == nil, "%v: %v", row, err)
	}
}

func TestADriveIsCheckedBeforeItIsStored(t *testing.T) {
	t.Parallel()
	rig := newDriveRig(t, nil)
	n := rig.node("http://127.0.0.1:1/disk", "").WithDrive("AAAA")
	var drive node.DriveError
	require.ErrorAs(t, rig.drivers["direct"].Uses.CheckUse(t.Context(), n, node.UseImage), &drive)
	require.ErrorContains(t, drive, "wanted gzipped")
	assert.False(t, drive.Busy)
	files := httptest.NewServer(http.NotFoundHandler())
	defer files.Close()
	n.InstanceInfo["image_source"] = files.URL + "/disk"
	require.ErrorContains(t, rig.drivers["direct"].Uses.CheckUse(t.Context(), n, node.UseImage), "404", "a missing image is reported first")
}

func TestAStepWaitsForRoomForItsDrive(t *testing.T) {
	t.Parallel()
	rig := newDriveRig(t, storedDrives{"good": packedDrive(t)})
	release, err := rig.drivers["direct"].Steps.(*runner).drives.Take(t.Context(), "blue", driveShare)
	require.NoError(t, err)
	defer release()
	n := rig.node("http://127.0.0.1:1/disk", "good")
	n.Lessee = "blue"
	require.Error(t, rig.run(t.Context(), "direct", "site_step", n, nil), "this agent refuses everything")
	require.Len(t, rig.commands, 1, "a small drive does not wait")
	<-rig.commands
	n = n.WithDrive(node.Large{ID: "good", Size: node.MaxEditableDrive + 1})
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	require.ErrorContains(t, rig.run(ctx, "direct", "site_step", n, nil), "busy with other large config drives")
	assert.Empty(t, rig.commands)
	var drive node.DriveError
	require.ErrorAs(t, rig.drivers["custom-agent"].Uses.CheckUse(ctx, n, node.UseImage), &drive)
	assert.True(t, drive.Busy)
	n.Lessee = "green"
	require.Error(t, rig.run(t.Context(), "direct", "site_step", n, nil), "this agent refuses everything")
	assert.Len(t, rig.commands, 1)
}

func TestNoDiskIsChosenWhileTheAgentsListingIsLost(t *testing.T) { // D1
	rig := newDriveRig(t, nil)
	var steps atomic.Int32
	garbling := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), "erase_devices") {
			steps.Add(1)
		}
		w.WriteHeader(http.StatusBadGateway)
	}))
	defer garbling.Close()
	rig.agent = garbling.URL
	n := rig.node("", "")
	n.ProvisionState = node.Cleaning

	_, err := rig.drivers["direct"].Steps.RunStep(t.Context(), bmc.StepCall{Node: n, Step: node.StepSpec{Interface: "deploy", Step: "erase_devices", Agent: true}})
	require.Error(t, err)
	require.Zero(t, steps.Load())
}
