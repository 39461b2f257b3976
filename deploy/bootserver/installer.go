// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"ferrite/deploy/boot"
	"ferrite/deploy/instance/answerfile"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

const (
	// signWait is how long a request waits for the node's owner. It outlasts a takeover, because few installers repeat a request.
	signWait = 25 * time.Second
	// signPause is the time between two tries.
	signPause = 500 * time.Millisecond
	// longestReason bounds the bytes of an installer's report of a failure.
	longestReason = 500
)

// errOver is the answer to any URL of an installation that is not valid now. It does not say whether it ever was.
var errOver = errors.New("no installation has this URL now")

// installers answers below /install/. Whatever lets an installer run is in the log before it is sent (ADR 58).
type installers struct {
	s     *Server
	reads readCounts
}

// installerRequest is a request with a valid signature.
type installerRequest struct {
	installation
	w            http.ResponseWriter
	r            *http.Request
	base, client string // see installerBase
}

func (h *installers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	switch err := h.serve(w, r); {
	case errors.Is(err, errOver):
		http.Error(w, err.Error(), http.StatusNotFound)
	case err != nil:
		h.s.Logger.Warn("an installer's request cannot be answered", "node", fmt.Sprintf("%.36s", r.PathValue("node")), "error", err)
		unavailable(w, errors.New("the conductor cannot answer now: its log says why"))
	}
}

func (h *installers) serve(w http.ResponseWriter, r *http.Request) (err error) {
	q, what := installerRequest{w: w, r: r}, r.PathValue("what")
	if q.installation, err = h.find(r); err != nil {
		return err
	}
	reachedAt, client := origin(r)
	q.client = client
	if q.base, err = h.s.installerBase(reachedAt, client); err != nil {
		return err
	}
	switch what {
	case installerKernel, installerInitrd:
		return h.serveBootFile(q, what)
	case installerCD:
		return h.serveCD(q)
	case installerDrive:
		return q.serveDrive()
	case installerAnswers:
		return h.serveAnswers(q, r.PathValue("file"))
	case installerStarted:
		return h.takeCall(q, node.InstallerSign{Stage: node.InstallRunning})
	case installerDone:
		return h.takeCall(q, node.InstallerSign{Stage: node.InstallFinished})
	case installerFailed:
		return h.takeCall(q, node.InstallerSign{Failure: reasonIn(r)})
	default:
		return errOver
	}
}

// find reads the node of a request, and checks the signature.
func (h *installers) find(r *http.Request) (installation, error) {
	store, err := h.s.Store()
	if err != nil {
		return installation{}, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), 2*time.Second)
	defer cancel()
	_, _ = store.ReadIndex(ctx) // without a leader the replica will do for a CD; all else waits for the node's owner
	n, ok := store.Node(r.PathValue("node"))
	if !ok || !installationOf(n).signed(r.PathValue("what"), r.PathValue("signature")) {
		return installation{}, errOver
	}
	return installationOf(n), nil
}

// report returns when the node's owner has committed a sign, or has it already.
func (h *installers) report(ctx context.Context, in installation, sign node.InstallerSign) error {
	ctx, cancel := context.WithTimeout(ctx, signWait)
	defer cancel()
	for sign.Secret = in.Secret; ; {
		reply, err := h.s.Do(ctx, in.n.UUID, node.Meta{}, sign)
		refusal, refused := errors.AsType[*node.Error](err)
		if reply == (node.InstallerWithheld{}) || refused && refusal.Kind == node.NotFound {
			return errOver
		}
		if err == nil || !ctxtime.Sleep(ctx, signPause) {
			return err
		}
	}
}

// script says what a machine boots that is offered its installer. If that is withheld in a network of ours, the machine asks again, and
// the node's new record decides whether it may start its disk (H4).
func (h *installers) script(ctx context.Context, n *node.Node, client boot.Client, inOurs bool) (boot.Ramdisk, error) {
	in := installationOf(n)
	asks := node.InstallerSign{
		Stage: node.InstallAsked, From: client.Addr, BoardSerial: client.BoardSerial,
		Machine: node.Identity{GUID: node.ParseGUID(client.UUID).OrNone(), Serial: client.Serial},
	}
	switch err := h.report(ctx, in, asks); {
	case errors.Is(err, errOver) && inOurs:
		return boot.Ramdisk{}, errKeptFromDisk
	case errors.Is(err, errOver):
		return boot.Ramdisk{}, nil
	case err != nil:
		return boot.Ramdisk{}, err
	}
	return boot.Ramdisk{Node: n.UUID, Script: func(files string) (string, error) {
		base, err := h.s.installerBase(files, client.Addr)
		if err != nil {
			return "", err
		}
		return boot.InstallerScript(in.url(files, installerKernel), in.url(files, installerInitrd), in.params(base).Append)
	}}, nil
}

// serveBootFile serves the kernel or the initrd until the installer runs, because iPXE repeats both after a broken transfer. A new boot
// cannot get them: it begins with the script, which ends with the first request for the initrd.
func (h *installers) serveBootFile(q installerRequest, what string) error {
	if !q.n.Installing() || q.Stage.Reached(node.InstallRunning) {
		return errOver
	}
	source := q.Kernel
	if what == installerInitrd {
		source = q.Initrd
	}
	f, err := h.s.openBootFile(q.r.Context(), source)
	if err != nil {
		return err
	}
	if f.Content != nil {
		defer f.Content.Close()
	}
	if what == installerInitrd {
		if err := h.report(q.r.Context(), q.installation, node.InstallerSign{Stage: node.InstallBooted, From: q.client}); err != nil {
			return err
		}
	}
	if f.URL != "" {
		http.Redirect(q.w, q.r, f.URL, http.StatusFound)
	} else {
		q.send(f.Content)
	}
	return nil
}

// serveAnswers serves the answer file, also as a folder of cloud-init's NoCloud source.
func (h *installers) serveAnswers(q installerRequest, file string) error {
	answers := q.n.Answers()
	if answers == nil || !q.Fetches {
		return errOver
	}
	switch file {
	case "meta-data", "vendor-data", "network-config":
		q.send(bytes.NewReader(nil))
		return nil
	case "", answerfile.NoCloudFile:
	default:
		return errOver
	}
	if err := h.report(q.r.Context(), q.installation, node.InstallerSign{Stage: node.InstallRunning, From: q.client}); err != nil {
		return err
	}
	q.send(bytes.NewReader(q.fill(q.base, answers)))
	return nil
}

// serveDrive serves the drive beside an ISO image. Once the installer has called, it is empty: another boot of the CD then finds no
// answers, while the running installer meets no read error.
func (q installerRequest) serveDrive() error {
	if !q.n.InstallerMayRun() {
		return errOver
	}
	var file []byte
	if answers := q.n.Answers(); answers != nil && !q.Stage.Reached(node.InstallRunning) {
		file = q.fill(q.base, answers)
	}
	drive, err := answerfile.Drive(q.AnswerName, file)
	if err == nil {
		q.send(drive)
	}
	return err
}

func (q installerRequest) send(content io.ReadSeeker) {
	q.w.Header().Set("Content-Type", "application/octet-stream")
	http.ServeContent(q.w, q.r, "", time.Time{}, content)
}

// takeCall takes any method, because the wget of busybox can be built without POST.
func (h *installers) takeCall(q installerRequest, sign node.InstallerSign) error {
	sign.From = q.client
	if err := h.report(q.r.Context(), q.installation, sign); err != nil {
		return err
	}
	q.w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = fmt.Fprintln(q.w, "noted") // a caller that has gone repeats its call
	return nil
}

// reasonIn returns the parameter "reason" of a request, or else the start of its body.
func reasonIn(r *http.Request) string {
	body, _ := io.ReadAll(io.LimitReader(r.Body, longestReason)) // a part of it will do
	reason := cmp.Or(r.URL.Query().Get("reason"), string(body))
	reason = strings.Join(strings.Fields(strings.ToValidUTF8(reason[:min(len(reason), longestReason)], "")), " ")
	return cmp.Or(prose.Printable(reason), "it gives no reason")
}
