// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package kvm

import (
	"context"
	"errors"
	"image"
	"image/color"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/internal/rfb"
	"ferrite/internal/testkit/testwait"
)

// keyboard is a display that reports its keys.
type keyboard chan uint32

func (k keyboard) Press(key uint32) { k <- key }

func (keyboard) Picture() *image.Paletted {
	return image.NewPaletted(image.Rect(0, 0, 1, 1), color.Palette{color.White})
}

// rig is a pool whose containers all publish one VNC server.
type rig struct {
	*Pool
	t    *testing.T
	dir  string
	keys keyboard
}

func newRig(t *testing.T, change func(*Config)) *rig {
	t.Parallel()
	r := &rig{t: t, dir: t.TempDir(), keys: make(keyboard, 8)}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { ln.Close() })
	go func() {
		if early, err := ln.Accept(); err == nil { // as a port forwarder does before the server listens
			early.Close()
		}
		for conn, err := ln.Accept(); err == nil; conn, err = ln.Accept() {
			go rfb.Serve(conn, "n", r.keys)
		}
	}()
	r.write("port", ln.Addr().String()+"\n")
	r.write("ps", "left1\nleft2\n")
	script, _ := filepath.Abs("testdata/runtime")
	require.NoError(t, os.Symlink(script, r.dir+"/runtime"))
	log, err := os.Create(r.dir + "/log")
	require.NoError(t, err)
	cfg := Config{
		Provider: "container", Executable: r.dir + "/runtime", Image: "img", Max: 8, StartTimeout: time.Minute, Linger: time.Hour,
		Conductor: "c1", Logger: slog.New(slog.NewTextHandler(log, nil)),
	}
	change(&cfg)
	r.Pool = New(cfg)
	t.Cleanup(func() { r.Close(); log.Close() })
	return r
}

func (r *rig) write(name, text string) {
	require.NoError(r.t, os.WriteFile(r.dir+"/"+name, []byte(text), 0o600))
}

func (r *rig) read(name string) string { b, _ := os.ReadFile(r.dir + "/" + name); return string(b) }

func (r *rig) calls(prefix string) int { return strings.Count(r.read("calls"), "\n"+prefix) }

func app(node, session string) App {
	return App{Node: node, Session: session, Name: "a", Info: `{"password":"xyzzy"}`, Secret: "xyzzy", Check: func(context.Context) error { return nil }}
}

func (r *rig) open(a App, readOnly bool) net.Conn {
	viewer, served := net.Pipe()
	viewer.SetDeadline(time.Now().Add(2 * time.Minute))
	r.t.Cleanup(func() { viewer.Close() })
	go r.Serve(served, a, readOnly)
	return viewer
}

// view presses a key and reads a picture, so the server has handled the key when it returns.
func (r *rig) view(a App, readOnly bool, key byte) net.Conn {
	const serverInit, update = 25, 20
	viewer := r.open(a, readOnly)
	require.NoError(r.t, rfb.Connect(viewer))
	viewer.Write([]byte{4, 1, 0, 0, 0, 0, 0, key, 3, 0, 0, 0, 0, 0, 0, 1, 0, 1})
	_, err := io.ReadFull(viewer, make([]byte, serverInit+update))
	require.NoError(r.t, err)
	return viewer
}

func (r *rig) refusal(a App) string {
	viewer := r.open(a, false)
	require.ErrorIs(r.t, rfb.Connect(viewer), rfb.ErrIncompatible)
	reason, _ := io.ReadAll(viewer)
	return string(reason)
}

func TestViewersShareAContainer(t *testing.T) {
	r := newRig(t, func(c *Config) { c.Max = 1 })
	r.view(app("U", "1"), true, 'r').Close()
	r.view(app("U", "1"), false, 'w')
	require.EqualValues(t, 'w', <-r.keys)
	require.Contains(t, r.refusal(app("V", "1")), "vnc.max_containers (1)")
	r.Close()
	require.Regexp(t, `^ps --all --quiet --filter label=ferrite.conductor=c1
rm --force left1 left2
run --detach --rm --name ferrite-console-U-\w+ --label ferrite.conductor=c1 --publish 127.0.0.1::5900/tcp --env APP=a --env APP_INFO --env READ_ONLY=False img
(port ferrite-console-U-\w+ 5900/tcp\n)+rm --force ferrite-console-U-\w+\n$`, r.read("calls"))
	require.JSONEq(t, `{"password":"xyzzy"}`, r.read("info"))
}

func TestContainerEndsWithItsSessionOrItsLastViewer(t *testing.T) {
	r := newRig(t, func(c *Config) { c.Linger = 0 })
	first, second := r.view(app("U", "1"), false, 0), r.view(app("U", "2"), false, 0)
	_, err := first.Read(make([]byte, 1))
	require.ErrorIs(t, err, io.EOF)
	second.Close()
	testwait.Until(t, "the removal of both containers", func() bool { return r.calls("rm --force ferrite") == 2 })
}

func TestFailuresReachViewerAndLog(t *testing.T) {
	r := newRig(t, func(*Config) {})
	refused := app("U", "1")
	refused.Check = func(context.Context) error { return errors.New("xyzzy is refused") }
	require.Contains(t, r.refusal(refused), "see the conductor's log")
	require.Zero(t, r.calls("run"))
	require.Contains(t, r.read("log"), "****** is refused")

	r.write("port", strings.Replace(r.read("port"), "127.0.0.1", "0.0.0.0", 1))
	r.refusal(app("U", "1"))
	require.Contains(t, r.read("log"), "wanted one loopback address")
}

func TestSettingsAreNamed(t *testing.T) {
	r := newRig(t, func(c *Config) { c.Provider = "fake" })
	require.Contains(t, r.refusal(app("U", "1")), "set vnc.container_provider")
	require.Empty(t, r.read("calls"))
	require.ErrorContains(t, Config{Provider: "systemd"}.Check(), "wanted container")
	require.ErrorContains(t, Config{Provider: "container"}.Check(), "vnc.console_image")
	require.ErrorContains(t, Config{Provider: "container", Image: "i", Executable: r.dir + "/missing"}.Check(), "vnc.container_executable")
}
