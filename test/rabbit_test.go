// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/test/internal/rabbitmq"
)

func needsRabbit(t *testing.T) {
	t.Helper()
	if os.Getenv("RABBITMQ") == "" {
		t.Skip("run by make rabbitmq")
	}
}

func unusedAddress(t *testing.T) string { return fmt.Sprint("127.0.0.1:", freePort(t, "tcp")) }

// ownTopic returns the lines of settings with which a test has its own exchange and queues.
func ownTopic(name string) string {
	return "\n[DEFAULT]\ncontrol_exchange = " + name + "\nversioned_notifications_topics = " + name
}

// causeTwoEvents creates a node, and returns its UUID.
func (s *site) causeTwoEvents(note string) string {
	s.t.Helper()
	code, doc := s.call("POST", "/v1/nodes", map[string]any{"driver": "fake-hardware", "extra": map[string]any{"note": note}})
	require.Equal(s.t, http.StatusCreated, code, doc)
	return doc["uuid"].(string)
}

func (s *site) recordedIDs() []string { return rabbitmq.Recorded(s.t, http.DefaultClient, s.api, "") }

// awaitRabbit waits until one of the metrics conductor_rabbitmq_* has a value.
func (s *site) awaitRabbit(metric string, want float64) {
	s.t.Helper()
	s.p.await(func() error {
		got := s.figure("conductor_rabbitmq_" + metric)
		if got != want {
			return fmt.Errorf("%s is %v, wanted %v", metric, got, want)
		}
		return nil
	})
}

// withSettings runs a command with the conductor's settings, and returns its output.
func (s *site) withSettings(command ...string) string {
	s.t.Helper()
	own := []string{"--name", "c1", "--data-dir", s.dir, "--api-listen", strings.TrimPrefix(s.api, "http://"), "--nats-listen", s.nats}
	p := run(s.t, slices.Concat(command, own, s.args)...)
	p.exit()
	return p.String()
}

func channelTo(t *testing.T, b *rabbitmq.Broker) *amqp.Channel {
	t.Helper()
	login := []amqp.Authentication{&amqp.PlainAuth{Username: "ironic", Password: rabbitmq.Password}}
	connection, err := amqp.DialConfig("amqp://"+b.Address+"/metal", amqp.Config{SASL: login})
	require.NoError(t, err)
	t.Cleanup(func() { _ = connection.Close() })

	channel, err := connection.Channel()
	require.NoError(t, err)
	return channel
}

func TestRabbitQueues(t *testing.T) { // N5
	needsRabbit(t)
	b := rabbitmq.Start(t, "max_message_size = 20000")

	for name, lines := range map[string]string{
		"plain":   "",
		"durable": "amqp_durable_queues = true\nrabbit_ha_queues = true",
		"deleted": "amqp_auto_delete = true",
		"quorum": "rabbit_quorum_queue = true\nrabbit_quorum_delivery_limit = 5\n" +
			"rabbit_quroum_max_memory_length = 100\nrabbit_quroum_max_memory_bytes = 100000", // as oslo.messaging 14 spells them
	} {
		t.Run("Ferrite declares first/"+name, func(t *testing.T) {
			file := rabbitmq.Settings(t, b.URL(), lines+ownTopic(name))
			s := newSite(t, "--config", file)
			s.causeTwoEvents("")
			s.awaitRabbit("published_total", 2)
			rabbitmq.Listen(t, file, name).AwaitAll(s.recordedIDs())
		})
	}

	t.Run("the listener declares first, in another form", func(t *testing.T) {
		listener := rabbitmq.Listen(t, rabbitmq.Settings(t, b.URL(), "rabbit_quorum_queue = true"+ownTopic("other")), "other", "notifications")
		s := newSite(t, "--config", rabbitmq.Settings(t, b.URL(), ownTopic("other")),
			"--oslo-messaging-notifications-driver", "messaging", "--notification-format", "oslo",
			"--sensor-data-send-sensor-data", "--sensor-data-interval", "1s", "--sensor-data-enable-for-undeployed-nodes")
		s.call("POST", "/v1/nodes", map[string]any{"name": "m1", "driver": "ipmi", "driver_info": newFarm(t, 1).driverInfo(0)})
		s.call("PUT", "/v1/nodes/m1/states/provision", map[string]any{"target": "manage"})
		listener.AwaitAll(s.recordedIDs())
		listener.Await("hardware.ipmi.metrics", "ironic.metrics")
	})

	t.Run("a deleted queue and an oversized message", func(t *testing.T) {
		file := rabbitmq.Settings(t, b.URL(), ownTopic("gone"))
		s := newSite(t, "--config", file)
		s.causeTwoEvents(strings.Repeat("x", 30_000))
		s.causeTwoEvents("")
		s.awaitRabbit("published_total", 2)
		s.awaitRabbit("refused_total", 2)

		_, err := channelTo(t, b).QueueDelete("gone.info", false, false, false)
		require.NoError(t, err)
		s.causeTwoEvents("")
		s.awaitRabbit("published_total", 4)
		rabbitmq.Listen(t, file, "gone").AwaitAll(s.recordedIDs()[4:])
	})

	t.Run("a full queue", func(t *testing.T) {
		channel := channelTo(t, b)
		_, err := channel.QueueDeclare("full.info", false, false, false, false, amqp.Table{"x-max-length": 3, "x-overflow": "reject-publish"})
		require.NoError(t, err)
		s := newSite(t, "--config", rabbitmq.Settings(t, b.URL(), ownTopic("full")))
		for range 4 {
			s.causeTwoEvents("")
		}
		s.awaitRabbit("up", 0)

		for _, id := range s.recordedIDs() {
			testwait.Until(t, "the next message", func() bool {
				m, arrived, err := channel.Get("full.info", true)
				require.NoError(t, err)
				if arrived {
					require.Contains(t, string(m.Body), id)
				}
				return arrived
			})
		}
	})

	t.Run("a full queue is passed over", func(t *testing.T) {
		file := rabbitmq.Settings(t, b.URL(), ownTopic("skip"))
		listener := rabbitmq.Listen(t, file, "skip")
		channel := channelTo(t, b)
		_, err := channel.QueueDeclare("unread", false, false, false, false, amqp.Table{"x-max-length": 4, "x-overflow": "reject-publish"})
		require.NoError(t, err)
		require.NoError(t, channel.QueueBind("unread", "skip.info", "skip", false, nil))

		s := newSite(t, "--config", file, "--rabbitmq-skip-rejected")
		for range 10 {
			s.causeTwoEvents("")
		}

		s.awaitRabbit("rejected_total", 16)
		listener.AwaitAll(s.recordedIDs())
		assert.Len(t, listener.Heard(), 20)
		assert.Contains(t, s.p.String(), "rejects messages and misses them")
	})

	t.Run("the context names the caller", func(t *testing.T) {
		file := rabbitmq.Settings(t, b.URL(), ownTopic("who"))
		listener := rabbitmq.Listen(t, file, "who")
		s := siteWithUsers(t, "--config", file, "--rbac-service-role-elevated-access")

		s.expect(201, "admin@system", "POST", "/v1/chassis", `{}`)
		s.expect(201, "admin@blue", "POST", "/v1/nodes", `{"name":"n1","driver":"fake-hardware"}`)
		s.expect(202, "service@service", "PUT", "/v1/nodes/n1/states/power", `{"target":"power on"}`)
		listener.Await("power_set.end")
		s.expect(202, "member@blue", "POST", "/v1/x/bulk", `{"selector":"n1","verb":"maintenance","target":"on"}`)
		listener.Await("maintenance_set.end")

		assert.Contains(t, listener.String(), "chassis.create.end admin@system-id None None")
		assert.Contains(t, listener.String(), "node.create.end admin@blue-id blue-id blue-id")
		assert.Contains(t, listener.String(), "power_set.end service@service-id service-id service-id")
		assert.Contains(t, listener.String(), "maintenance_set.start member@blue-id blue-id blue-id")
		assert.NotContains(t, s.expect(200, "admin@system", "GET", "/v1/x/notifications?from=oldest", ""), "gAAAAA", "a token")
	})

	t.Run("what happens without the settings is never sent", func(t *testing.T) {
		s := newSite(t)
		file := rabbitmq.Settings(t, b.URL(), "")
		restart := func(args ...string) {
			s.awaitRabbit("backlog", 0)
			s.p.kill()
			s.args = args
			s.start()
			s.causeTwoEvents("")
		}
		s.causeTwoEvents("")
		restart("--config", file)
		restart()
		restart("--config", file)

		ids := s.recordedIDs()
		listener := rabbitmq.Listen(t, file, rabbitmq.Topic)
		listener.Await(ids[7])
		assert.Equal(t, slices.Concat(ids[2:4], ids[6:]), listener.Heard())
	})

	t.Run("a leader without the settings loses nothing", func(t *testing.T) {
		file := rabbitmq.Settings(t, b.URL(), ownTopic("mixed"))
		e := newEnsemble(t, 3, "--versioned-notifications-topics", "mixed")
		leader := e.leader()
		for _, s := range append(e.others(leader), leader) {
			s.ends()
			s.args = append(s.args, "--config", file)
			e.startAll()
			e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": s.name(), "driver": "fake-hardware"})
		}
		rabbitmq.Listen(t, file, "mixed").AwaitAll(leader.recordedIDs())
	})
}

func TestRabbitWithTLSAndSeveralHosts(t *testing.T) {
	needsRabbit(t)
	ca := newAuthority(t)
	ca.flags("broker", "127.0.0.9") // not its address
	ca.flags("client", "127.0.0.1")
	files := strings.NewReplacer("DIR", ca.dir)
	secured := unusedAddress(t)
	rabbitmq.Start(t, "listeners.ssl.default = "+secured+files.Replace(`
ssl_options.cacertfile = DIR/ca.pem
ssl_options.certfile = DIR/broker.pem
ssl_options.keyfile = DIR/broker.key
ssl_options.verify = verify_peer
ssl_options.fail_if_no_peer_cert = true`))

	lines := files.Replace("ssl_ca_file = DIR/ca.pem\nssl_cert_file = DIR/client.pem\nssl_key_file = DIR/client.key")
	dead := unusedAddress(t)
	url := strings.Replace(rabbitmq.URL(dead, secured), "Qx7", "Zy8", 1) + "?ssl=1" // each host has its own password
	s := newSite(t, "--config", rabbitmq.Settings(t, url, lines), "--log-level", "debug")
	s.causeTwoEvents("")
	rabbitmq.Listen(t, rabbitmq.Settings(t, rabbitmq.URL(secured)+"?ssl=1", lines), rabbitmq.Topic).AwaitAll(s.recordedIDs())

	report := s.withSettings("doctor")
	assert.Regexp(t, `(?mi)^ok .*`+secured+" accepts the login", report)
	assert.Regexp(t, `(?mi)^warn.*`+dead, report)
	for flag, cause := range map[string]string{
		"--oslo-messaging-rabbit-ssl-enforce-hostname-verification":                               "valid for 127.0.0.9",
		"--oslo-messaging-rabbit-ssl-ca-file=" + filepath.Join(newAuthority(t).dir, "ca.pem"):     "unknown authority",
		"--oslo-messaging-notifications-transport-url=" + strings.ReplaceAll(url, "Qx7", "wrong"): "signing in",
	} {
		assert.Regexp(t, `(?mi)^fail.*`+secured+".*"+cause, s.withSettings("doctor", flag))
	}

	log := filepath.Join(t.TempDir(), "log")
	require.NoError(t, os.WriteFile(log, []byte("a wrapper has printed "+url+"\n"), 0o600))
	bundle := filepath.Join(t.TempDir(), "bundle.tar.gz")
	s.withSettings("support-bundle", bundle, "--log-file", log)

	shown := unpack(t, bundle)
	shown["doctor"] = report
	shown["config show"] = s.withSettings("config", "show")
	shown["config check"] = s.withSettings("config", "check")
	shown["the log"] = s.p.String()
	for where, text := range shown {
		assert.NotRegexp(t, "(Qx7|Zy8)hidden", text, where)
	}
}

func TestRabbitThatBlocksDelaysNothingElse(t *testing.T) { // N5
	needsRabbit(t)
	b := rabbitmq.Start(t, "disk_free_limit.absolute = 1000000GB")
	file := rabbitmq.Settings(t, b.URL(), "")
	s := newSite(t, "--config", file, "--sensor-data-send-sensor-data", "--sensor-data-interval", "1s")
	nats := s.listen()

	uuid := s.causeTwoEvents("")
	testwait.Until(t, "NATS to get events and sensor data", func() bool {
		return len(nats.events(uuid)) == 2 && s.figure("conductor_sensor_published_total") >= 5
	})
	s.awaitRabbit("up", 0)
	s.awaitRabbit("backlog", 2)
	assert.Greater(t, s.figure("conductor_rabbitmq_backlog_seconds"), 20.0)
	assert.Regexp(t, `(?mi)^fail.*2 events wait.*RabbitMQ confirms nothing`, s.withSettings("doctor"))
	assert.Contains(t, s.p.String(), "short of memory or disk space")

	s.p.signal(syscall.SIGTERM)
	require.Zero(t, s.p.exit())
	assert.NotContains(t, s.p.String(), "did not end in time")

	b.Kill() // its queues are not durable, and vanish
	s.start()
	s.causeTwoEvents("")
	b.Run("")
	s.awaitRabbit("backlog", 0)
	rabbitmq.Listen(t, file, rabbitmq.Topic).AwaitAll(s.recordedIDs())
}

func TestRabbitAndTheLeaderAreKilled(t *testing.T) { // N5
	needsRabbit(t)
	for _, option := range []string{"amqp_durable_queues", "rabbit_quorum_queue"} {
		t.Run(option, func(t *testing.T) { killRabbitAndLeader(t, option) })
	}
}

func killRabbitAndLeader(t *testing.T, option string) {
	const events = 10_000
	b := rabbitmq.Start(t, "")
	file := rabbitmq.Settings(t, b.URL(), option+" = true\nrabbit_interval_max = 2")
	listener := rabbitmq.Listen(t, file, rabbitmq.Topic)
	e := newEnsemble(t, 3, "--config", file)

	// amid causes a share of the events, and strikes when the listener has got the first of them.
	amid := func(share int, strike func()) {
		const writers = 10
		var group sync.WaitGroup
		defer group.Wait()

		before := len(listener.Heard())
		end := time.Now().Add(rabbitmq.Patience)
		for range writers {
			group.Go(func() {
				for caused := 0; caused < share/writers && time.Now().Before(end); {
					code, _, _ := e.ask("POST", "/v1/chassis", map[string]any{})
					if code == http.StatusCreated {
						caused += 2
					}
				}
			})
		}

		testwait.Within(t, rabbitmq.Patience, "events to flow", func() bool { return strings.Count(listener.String(), "heard") > before+share/10 })
		strike()
		t.Log("heard at the kill:", len(listener.Heard()))
	}

	amid(events/2, b.Kill)
	b.Run("")
	amid(events/2, func() { e.leader().p.kill() })

	ids := e.leader().recordedIDs()
	require.GreaterOrEqual(t, len(ids), events)
	listener.AwaitAll(ids)
	t.Logf("%d events arrived in order, with %d repeats", len(ids), len(listener.Heard())-len(ids))
	e.leader().awaitRabbit("backlog", 0)
}

func TestRabbitBacklogIsBoundedAndCostsNATSNothing(t *testing.T) { // N5
	const nodes = 40
	s := newSite(t, "--config", rabbitmq.Settings(t, rabbitmq.URL(unusedAddress(t)), ""), "--outbox-max-mb", "1")
	nats := s.listen()

	for range nodes {
		uuid := s.causeTwoEvents(strings.Repeat("x", 30_000))
		testwait.Until(t, "NATS to get both events", func() bool { return len(nats.events(uuid)) == 2 })
	}

	testwait.Until(t, "the older half to be dropped and counted", func() bool {
		waiting := s.figure("conductor_rabbitmq_backlog")
		return waiting < nodes && waiting+s.figure("conductor_notify_dropped_total") == 2*nodes
	})
}
