// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/host/doctor"
	"ferrite/persistence"
)

const (
	areaSettings doctor.Area = "settings"
	areaFiles    doctor.Area = "files"
	areaPorts    doctor.Area = "ports"
	areaNATS     doctor.Area = "NATS"
)

func (e *examination) add(f ...doctor.Finding) { e.findings = append(e.findings, f...) }

// machine checks everything but the conductor.
func (e *examination) machine() {
	hangs := e.ownTrouble() == persistence.DiskHung && !e.elsewhere() // a process cannot even exit while its write hangs
	mayWrite := !hangs && !e.newerFolder()
	e.add(doctor.Folder(e.cfg.DataDir, e.cfg.MinFree, e.probe && mayWrite)...)
	if mayWrite {
		e.unfinishedRepair()
	}
	e.secretFiles()
	e.certificates()
	e.bootFiles()
	e.bootTLS()
	e.add(doctor.Clock()...)
	e.add(doctor.Limits(e.limits())...)
	e.ports()
}

func (e *examination) limits() doctor.Fleet {
	f := doctor.Fleet{PID: e.pid, Sockets: e.cfg.IPMI.Shards, Window: e.cfg.IPMI.Window, Buffer: e.cfg.IPMI.ReceiveBuffer}
	f.Sockets = cmp.Or(f.Sockets, min(runtime.NumCPU(), 2))
	if e.fleet != nil {
		f.Nodes = e.fleet.Nodes
	}
	f.Files, f.MaxFiles = e.metrics.Count("process_open_fds"), e.metrics.Count("process_max_fds")
	f.GoMaxProcs = e.metrics.Count("go_sched_gomaxprocs_threads")
	return f
}

// secretFiles checks the permissions of secret files.
func (e *examination) secretFiles() {
	key := cmp.Or(e.settings.String("cluster_key_file"), filepath.Join(e.cfg.DataDir, "cluster.key"))
	if _, err := os.Stat(key); errors.Is(err, os.ErrNotExist) && e.settings.String("cluster_key_file") == "" && !hasState(e.cfg.DataDir) {
		e.add(areaFiles.OK("cluster key", "%s does not exist yet: the first start creates it", key))
	} else {
		e.add(doctor.Private(areaFiles, "cluster key", key))
	}
	for _, f := range []struct{ what, setting string }{{"TLS key", "api_tls_key"}, {"conductors' TLS key", "tls_key"}, {"authority's key", "tls_ca_key"}, {"users", "htpasswd_file"}, {"who may listen", "nats_htpasswd_file"}} {
		if file := e.settings.String(f.setting); file != "" {
			e.add(doctor.Private(areaFiles, f.what, file))
		}
	}
	for _, f := range settings.InspectFiles(e.settings) {
		e.add(filesLook(f)...)
	}
	for _, flaw := range settings.RuleFlaws(e.settings) {
		e.add(areaFiles.Fail("inspection rules", flaw, "rules that can work", "correct the rule, and restart the conductor"))
	}
	in := map[string]bool{}
	for _, r := range e.settings.Effective() {
		secret := r.Value != "" && settings.MaskRow(r).Value != r.Value
		switch {
		case secret && strings.HasPrefix(r.Source, "flag "):
			e.add(areaFiles.Warn(r.Key, "given in a flag, which everybody on this machine can read (ps)", "it in the file or the environment", "put it into the file of --config, mode 0640"))
		case secret && strings.HasPrefix(r.Source, "file "):
			in[strings.TrimPrefix(r.Source, "file ")] = true
		}
	}
	for file := range in {
		e.add(doctor.Private(areaFiles, "settings file", file))
	}
}

// filesLook reports skipped lines. Other checks report missing and unreadable files.
func filesLook(f settings.FileCheck) (out []doctor.Finding) {
	wanted, do := "a file that can be read in full", "remove or fix the damaged part"
	if strings.HasSuffix(f.Setting, "htpasswd_file") {
		wanted, do = "valid user entries", "\"htpasswd -B "+f.File+" USER\" writes a good one"
		if f.Setting == "nats_htpasswd_file" {
			do += "; restart the conductor then"
		}
	}
	if f.Err != nil && !errors.Is(f.Err, os.ErrPermission) && !errors.Is(f.Err, os.ErrNotExist) {
		return []doctor.Finding{areaFiles.Fail(f.Setting, f.Err.Error(), wanted, do)}
	}
	for _, r := range f.Remarks {
		out = append(out, areaFiles.Warn(f.Setting, f.File+", "+r.String(), wanted, do))
	}
	return out
}

// hasState reports whether a data folder holds anything that a conductor has written.
func hasState(dir string) bool {
	entries, _ := os.ReadDir(dir) // an unreadable folder has none
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.IsDir() && e.Name() != "lost+found" })
}

// ports checks which processes hold the conductor's ports.
func (e *examination) ports() {
	list := [][2]string{{"api_listen", e.cfg.APIListen}, {"pprof_listen", e.cfg.PprofListen}, {"boot_tls_listen", e.cfg.Boot.TLS.Listen}}
	if e.cfg.NATSURL == "" {
		list = append(list, [2]string{"nats_listen", e.cfg.NATSListen})
	}
	if c := e.cfg.Cluster; c != nil {
		list = append(list, [2]string{"gossip_listen", c.Gossip}, [2]string{"raft_listen", c.Raft}, [2]string{"remote_listen", c.Remote})
	}
	for _, l := range list {
		if l[1] == "" {
			continue
		}
		p := doctor.Look(l[1])
		found := l[1] + " is " + p.String()
		isConductor := e.pid != 0 && (p.PID == e.pid || p.Parent == e.pid) // a demo's conductors are its children
		isHidden := p.PID == 0 && e.up && e.api.derived
		ours := isConductor || isHidden
		switch {
		case p.Err != nil:
			e.add(areaPorts.Fail(l[0], l[1]+": "+p.Err.Error(), "an address of this machine, and a port that this user may bind", "correct "+l[0]))
		case p.Free && e.up && e.api.derived && l[0] == "api_listen":
			e.add(areaPorts.Warn(l[0], found+", and yet a conductor answers", "the running conductor there", "it runs elsewhere (a container?) or with other settings"))
		case p.Free, ours:
			e.add(areaPorts.OK(l[0], "%s%s", found, map[bool]string{true: ": the conductor"}[ours]))
		case e.pid == 0 && e.up && e.api.derived:
			e.add(areaPorts.Warn(l[0], found+", and no conductor uses "+e.cfg.DataDir, "the conductor of these settings there", "give doctor the settings that the conductor has (--data-dir, --config)"))
		case p.Command == "ferrite":
			e.add(areaPorts.Fail(l[0], found, "a free port, or the conductor of these settings there",
				"to examine that conductor, give doctor its --config and --data-dir; to start another, choose another address with "+l[0]))
		default:
			e.add(areaPorts.Fail(l[0], found, "a free port, or the conductor there", "stop that process, or choose another address with "+l[0]))
		}
	}
}

// nats checks the server that notifications go to.
func (e *examination) nats() {
	if e.cfg.NATSURL == "" {
		if e.cfg.NATSListen == "" {
			e.add(areaNATS.OK("server", "none is set: no notifications are sent"))
		} else if e.elsewhere() {
			e.add(areaNATS.OK("server", "inside the conductor at %s, which has other settings: not checked", e.api.Base.Host))
		} else if !e.up {
			e.add(areaNATS.OK("server", "inside the conductor, on %s when it runs", e.cfg.NATSListen))
		} else {
			e.natsAt("nats://" + e.cfg.NATSListen)
		}
	} else {
		for u := range strings.SplitSeq(e.cfg.NATSURL, ",") {
			e.natsAt(strings.TrimSpace(u))
		}
	}
	if e.cfg.NotificationLevel == "" {
		e.add(areaNATS.OK("notifications", "notification_level is empty: none are sent"))
	}
}

// natsInfo is the INFO greeting of a NATS server.
type natsInfo struct {
	Version   string `json:"version"`
	Auth      bool   `json:"auth_required"`
	TLS       bool   `json:"tls_required"`
	JetStream bool   `json:"jetstream"`
}

const natsTimeout = 5 * time.Second

func (e *examination) natsAt(where string) {
	shown := cmdutil.WithoutPassword(where)
	u, err := url.Parse(where)
	if err != nil || u.Host == "" {
		u, err = url.Parse("nats://" + where)
	}
	if err != nil {
		e.add(areaNATS.Fail("server", "an address that is not a URL", "nats://host:port", "correct nats_url"))
		return
	}
	if u.Scheme == "ws" || u.Scheme == "wss" {
		e.add(areaNATS.OK("server", "%s is over websockets: not checked", shown))
		return
	}
	info, took, err := askNATS(net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "4222")))
	switch {
	case err != nil:
		e.add(areaNATS.Fail("server", shown+": "+err.Error(), "a NATS server that answers", "start it, or correct nats_url; operations continue, notifications wait in the outbox"))
	case e.cfg.NATSJetStream && !info.JetStream:
		e.add(areaNATS.Fail("server", shown+" has no JetStream", "JetStream, which nats_jetstream asks for", "switch it on there, or nats_jetstream off"))
	case info.Auth && u.User == nil && e.cfg.NATSURL != "":
		e.add(areaNATS.Warn("server", shown+" requires a login, and nats_url has none", "credentials", "put user:password@ into nats_url"))
	default:
		e.add(areaNATS.OK("server", "%s answers in %s (version %s)", shown, took.Round(10*time.Microsecond), ui.Plain(info.Version)))
	}
}

// askNATS reads the first line of a server: INFO and JSON. With TLS first there is none.
func askNATS(address string) (info natsInfo, took time.Duration, err error) {
	began := time.Now()
	conn, err := net.DialTimeout("tcp", address, natsTimeout)
	if err != nil {
		return info, 0, err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(natsTimeout)); err != nil {
		return info, 0, err
	}
	line, err := bufio.NewReaderSize(conn, 64<<10).ReadSlice('\n')
	if err != nil {
		return info, 0, fmt.Errorf("wanted the greeting of a NATS server: %w", err)
	}
	text, ok := strings.CutPrefix(string(line), "INFO ")
	if !ok {
		return info, 0, errors.New("wanted the greeting of a NATS server, found something else")
	}
	return info, time.Since(began), json.Unmarshal([]byte(text), &info)
}
