// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package deployed

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"

	"ferrite/internal/host/launch"
)

// Etcd is a running cluster of etcd, without TLS and authentication.
type Etcd struct {
	Version string

	processes
	apis []string // host and port for clients, in the same order
	http *http.Client
}

// etcdQuota is the largest database that etcd recommends. It keeps every value until it is told to compact, which the bench spares it.
const etcdQuota = 8 << 30

// StartEtcd runs a member at each loopback address, and returns when they have a leader. dir takes their folders and logs.
func StartEtcd(ctx context.Context, binary, dir string, hosts []string) (*Etcd, error) {
	e := &Etcd{http: &http.Client{Transport: &http.Transport{}, Timeout: time.Minute}}
	if err := e.start(ctx, binary, dir, hosts); err != nil {
		e.Stop()
		return nil, fmt.Errorf("starting %s: %w", binary, err)
	}
	return e, nil
}

func (e *Etcd) start(ctx context.Context, binary, dir string, hosts []string) error {
	var peers, founders []string
	for _, host := range hosts {
		peer, err := launch.Address(host)
		if err != nil {
			return err
		}
		peers = append(peers, "http://"+peer)
		founders = append(founders, host+"=http://"+peer)
	}

	for i, host := range hosts {
		api, err := launch.Address(host) // not etcd's own port, at which the host may run one
		if err != nil {
			return err
		}
		data := filepath.Join(dir, "etcd-"+host)
		cmd := launch.Command(binary,
			"--name", host, "--data-dir", data, "--initial-cluster", strings.Join(founders, ","),
			"--listen-peer-urls", peers[i], "--initial-advertise-peer-urls", peers[i],
			"--listen-client-urls", "http://"+api, "--advertise-client-urls", "http://"+api,
			"--quota-backend-bytes", fmt.Sprint(int64(etcdQuota)),
			"--logger", "zap", "--log-level", "error", // a warning about each slow request would cost it CPU
		)
		cmd.Env = slices.DeleteFunc(cmd.Environ(), isEtcdSetting)
		p, err := launch.Start(cmd, data+".log")
		if err != nil {
			return err
		}
		e.apis = append(e.apis, api)
		e.all = append(e.all, p)
	}

	_, err := e.APIs(ctx)
	return err
}

// isEtcdSetting reports whether a variable may describe another cluster, such as the folder of its log.
func isEtcdSetting(variable string) bool {
	return strings.HasPrefix(variable, "ETCD_") && !strings.HasPrefix(variable, "ETCD_UNSUPPORTED_ARCH=")
}

// APIs returns the host and port of each member, the leader's first.
func (e *Etcd) APIs(ctx context.Context) ([]string, error) {
	var leaderFirst []string
	err := launch.Await(ctx, time.Minute, func() error {
		for i, api := range e.apis {
			metrics, err := readMetrics(ctx, e.http, "http://"+api+"/metrics")
			if err != nil {
				return err
			}
			if metrics.Count("etcd_server_is_leader") == 1 {
				leaderFirst = slices.Concat(e.apis[i:], e.apis[:i])
				e.Version = metrics.Label("etcd_server_version", "server_version")
			}
		}
		if leaderFirst == nil {
			return errors.New("etcd has no leader")
		}
		return nil
	}, e.all...)
	return leaderFirst, err
}

// Stop ends the members at once.
func (e *Etcd) Stop() {
	e.kill()
	e.http.CloseIdleConnections()
}

// EtcdClient is one gRPC connection to a member. etcd's JSON gateway would add its own cost to a put.
type EtcdClient struct{ conn *grpc.ClientConn }

// DialEtcd returns a client that is closed when ctx ends. It connects at its first call.
func DialEtcd(ctx context.Context, api string) (EtcdClient, error) {
	conn, err := grpc.NewClient("passthrough:///"+api, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy())
	if err != nil {
		return EtcdClient{}, err
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	return EtcdClient{conn}, nil
}

// Put stores a value. The request's two fields travel as the unknown fields of an empty message, so no code of etcd is needed.
func (c EtcdClient) Put(ctx context.Context, key string, value []byte) error {
	const keyField, valueField = 1, 2
	fields := protowire.AppendTag(nil, keyField, protowire.BytesType)
	fields = protowire.AppendString(fields, key)
	fields = protowire.AppendTag(fields, valueField, protowire.BytesType)
	fields = protowire.AppendBytes(fields, value)

	var request, answer emptypb.Empty
	request.ProtoReflect().SetUnknown(fields)
	return c.conn.Invoke(ctx, "/etcdserverpb.KV/Put", &request, &answer)
}
