// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/raft"

	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/fact"
	"ferrite/persistence/logfile"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// termJump is how much a recovery raises the term, so that the lost members' entries, including those of elections after they restart, are
// never mistaken for entries of the recovered log.
const termJump = 1000

// Recover makes a stopped conductor the only voter of the log in its folder, for when a majority of voters is permanently lost. Entries
// that only those held are lost, and if one of them keeps running there are two independent logs. An operator must therefore request it
// explicitly, after making sure that the others are stopped.
//
// The recovered log gets a new cluster id: a member that returns with an old folder is refused, and new notifications get ids that no
// earlier one had (N2). A killed process leaves a folder that is refused until Recover completes.
func Recover(dir, name string, log *slog.Logger) error {
	d := datadir.Folder(dir)
	if err := d.CheckFormat(); err != nil {
		return err
	}
	if fresh, err := datadir.Fresh(dir); err != nil || fresh {
		return errors.Join(err, fmt.Errorf("the data folder %s has no log: nothing to recover", dir))
	}
	lock, err := datadir.Lock(dir)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := errors.Join(d.CheckRestored(), d.CheckLogKept()); err != nil {
		return err
	}
	id, err := d.MemberID(name, false)
	if err != nil {
		return err
	}
	r := recovery{d: d, log: logfile.NewLogger(log)}
	w, err := logfile.Open(d.Log(), r.log)
	if err != nil {
		return datadir.CannotOpen("log", d.Log(), err)
	}
	if err = r.look(w); err == nil {
		err = r.owned(id, name)
	}
	if err == nil {
		err = r.write(w, id)
	}
	return errors.Join(datadir.BeforeRepair(err), w.Close())
}

// recovery holds what Recover has read from the folder.
type recovery struct {
	d          datadir.Folder
	log        *logfile.Logger
	last, term uint64             // of the log and its newest snapshot
	servers    raft.Configuration // the newest one
	former     []string           // ids of the cluster that its state and its log name
}

// look reads the log and its snapshots, and changes nothing.
func (r *recovery) look(w logfile.Store) error {
	cannot := func(err error) error { return fmt.Errorf("the log in %s: %w", r.d.Log(), err) }
	first, err := w.FirstIndex()
	if err != nil {
		return cannot(err)
	}
	if r.last, err = w.LastIndex(); err != nil {
		return cannot(err)
	}
	if r.term, err = w.GetUint64([]byte("CurrentTerm")); err != nil {
		return cannot(err)
	}
	snaps, err := raft.NewFileSnapshotStoreWithLogger(string(r.d), 2, r.log)
	if err != nil {
		return fmt.Errorf("the snapshots in %s: %w", r.d, err)
	}
	list, err := snaps.List()
	if err != nil {
		return fmt.Errorf("the snapshots in %s: %w", r.d, err)
	}
	if len(list) > 0 { // a snapshot from the leader may be the only data
		r.last, r.term, r.servers = max(r.last, list[0].Index), max(r.term, list[0].Term), list[0].Configuration
	}
	applied, err := r.state()
	if err != nil {
		return err
	}
	for at := max(first, 1); first > 0; at++ {
		var l raft.Log
		if err := w.GetLog(at, &l); errors.Is(err, raft.ErrLogNotFound) {
			return nil
		} else if err != nil {
			return cannot(fmt.Errorf("entry %d: %w", at, err))
		}
		r.term = max(r.term, l.Term)
		switch {
		case l.Type == raft.LogConfiguration && (len(list) == 0 || at > list[0].ConfigurationIndex):
			r.servers = raft.DecodeConfiguration(l.Data)
		case l.Type == raft.LogCommand && at > applied:
			if err := r.entry(l.Data); err != nil {
				return cannot(fmt.Errorf("entry %d: %w", at, err))
			}
		}
	}
	return nil
}

// owned refuses a name that does not match the folder's log. The bootstrapping member has no member.id.
func (r *recovery) owned(id raft.ServerID, name string) error {
	var founders []string
	for _, m := range r.servers.Servers {
		if m.ID == id {
			return nil
		}
		if !strings.Contains(string(m.ID), "#") {
			founders = append(founders, datadir.MemberName(m.ID))
		}
	}
	switch {
	case string(id) != name: // member.id identifies it, and the newest configuration may postdate its removal
		return nil
	case datadir.IDOf(r.servers.Servers, name) != "":
		return fmt.Errorf("the log in %s knows %s as %q, but the folder has no %s: it is that of another conductor, or the file is gone; give the right name, or write that text into it",
			r.d, name, datadir.IDOf(r.servers.Servers, name), r.d.MemberFile())
	case len(founders) == 0:
		return fmt.Errorf("the log in %s does not know a conductor %q: give the name of the one whose folder it is", r.d, name)
	default:
		return fmt.Errorf("the data folder %s belongs to conductor %q, not to %q: give that name or another folder", r.d, strings.Join(founders, ", "), name)
	}
}

// state reads the cluster id and the applied index from the state.
func (r *recovery) state() (applied uint64, err error) {
	path, err := r.d.State()
	if err != nil {
		return 0, err
	}
	store, err := storage.Open(path, slog.New(slog.DiscardHandler))
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	v := store.View()
	defer v.Close()
	rev, err := state.AppliedOf(v)
	if err != nil {
		return 0, err
	}
	data, err := v.Get(state.RecordKey(state.ClusterKey))
	if err != nil || data == nil {
		return uint64(rev), err
	}
	_, body, err := state.DecodeRecord(state.ClusterKey, data)
	if err != nil {
		return 0, err
	}
	return uint64(rev), r.named(body)
}

// entry looks for an id in an entry that has yet to be applied.
func (r *recovery) entry(data []byte) error {
	e, err := state.DecodeEntry(data)
	if err != nil {
		return err
	}
	for _, p := range e.Puts {
		if p.Key == state.ClusterKey {
			return r.named(p.Data)
		}
	}
	return nil
}

func (r *recovery) named(body []byte) error {
	v, err := plainCodec().Decode(state.ClusterKey, body)
	if err != nil {
		return err
	}
	if id, ok := v.([]byte); ok {
		r.former = append(r.former, string(id))
	}
	return nil
}

// plainCodec is for records without secrets.
func plainCodec() *state.Codec {
	s, _ := seal.NewRing() // cannot fail without keys
	return state.NewCodec(s)
}

// write gives the folder a new cluster id and a single-voter configuration. The two entries form one atomic batch in the log file.
func (r *recovery) write(w logfile.Store, id raft.ServerID) error {
	before, err := r.d.Cluster()
	if err != nil {
		return err
	}
	now := before.After(uuid.NewString(), r.former...)
	body, err := plainCodec().Encode(state.ClusterKey, []byte(now.Cluster))
	if err != nil {
		return err
	}
	e := &state.Entry{ // unconditional
		Puts: []state.EntryPut{{Key: state.ClusterKey, Data: body}, {Key: persistence.RecoveryKey, Data: body}},
	}
	for _, row := range fact.Settings {
		if row.Restore == fact.Revoked {
			e.Dels = append(e.Dels, row.Key())
		}
	}
	_ = e.Stamp(time.Now()) // crypto/rand never fails
	servers := raft.Configuration{Servers: []raft.Server{{ID: id, Address: raft.ServerAddress(id)}}}
	term := r.term + termJump
	if err := datadir.WriteFile(r.d.Recovering(), []byte("ferrite cluster recover\n")); err != nil {
		return err
	}
	if err := r.d.EnsureFormat(); err != nil {
		return err
	}
	if err := r.d.SetCluster(now); err != nil {
		return err
	}
	if err := w.SetUint64([]byte("CurrentTerm"), term); err != nil {
		return err
	}
	if err := w.StoreLogs([]*raft.Log{
		// An ordinary configuration entry: raft uses the newest one, committed or not.
		{Index: r.last + 1, Term: term, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(servers)},
		{Index: r.last + 2, Term: term, Type: raft.LogCommand, Data: e.Encode()},
	}); err != nil {
		return err
	}
	if err := os.Remove(r.d.Recovering()); err != nil {
		return err
	}
	return datadir.SyncDir(string(r.d))
}
