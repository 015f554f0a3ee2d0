// Command cleanupload writes to a topic with compaction or retention, and reads each of its replicas again and again.
// A replica may lack only what the topic's policy allows to delete. At the end, it must have deleted all of that.
//
//	cleanupload -topic T -partitions P [-compacted] [-retention 20s]     the topic must exist, with this policy
//
// Standard input takes "clock SECONDS", how far the foremost clock of a node is ahead from now on; "rest", which
// ends the writes; and "finish", which starts the time limit of the cleanup.
// Prints JSON, an object a line, as clusterload does. `failed` counts broken promises, and `error` names the first.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	. "chronik/compat/internal/check"
	"chronik/compat/internal/dial"

	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	topic      = flag.String("topic", "cleanup", "topic")
	partitions = flag.Int("partitions", 2, "partitions of the topic")
	compacted  = flag.Bool("compacted", false, "whether the topic is compacted")
	retention  = flag.Duration("retention", 0, "retention of the topic; 0: none")
	rate       = flag.Int("rate", 20, "records a second and partition")
	seed       = flag.Uint64("seed", 1, "seed of the keys")
	limit      = flag.Duration("timeout", time.Minute, "how long the last writes may take, and the cleanup once it is due")
)

const checkEvery = 2 * time.Second

var sent, acked, compared, failed atomic.Int64
var firstProblem atomic.Value

func fail(format string, values ...any) {
	failed.Add(1)
	firstProblem.CompareAndSwap(nil, fmt.Sprintf(format, values...))
}

func report(kind string) {
	problem, _ := firstProblem.Load().(string)
	fmt.Println(string(Get(json.Marshal(map[string]any{kind: map[string]any{
		"sent": sent.Load(), "acked": acked.Load(), "read": compared.Load(), "failed": failed.Load(), "error": problem,
		"gapMs": 0, "longestGapMs": 0, "behind": 0,
	}}))))
}

func connect(more ...kgo.Opt) *kgo.Client {
	return Get(kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(Seeds()...), dial.Patient(), kgo.MetadataMinAge(50 * time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 20 * time.Millisecond }),
	}, append(dial.Login(), more...)...)...))
}

func main() {
	flag.Parse()
	running, stop := context.WithCancel(context.Background())
	writing, rest := context.WithCancel(running)
	defer rest()
	clocks := &clocks{}
	producer := connect(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.UnknownTopicRetries(-1))
	reader := newReader()
	var work sync.WaitGroup
	var ledgers []*ledger
	for partition := range int32(*partitions) {
		l := &ledger{partition: partition, newest: map[string]int64{}, clocks: clocks}
		ledgers = append(ledgers, l)
		work.Go(func() { produce(writing, producer, l) })
		work.Go(func() {
			for ; running.Err() == nil; time.Sleep(checkEvery) {
				checkReplicas(running, reader, l)
			}
		})
	}
	fmt.Println(`{"ready":true}`)
	work.Go(func() {
		for ; running.Err() == nil; time.Sleep(250 * time.Millisecond) {
			report("stat")
		}
	})
	for lines := bufio.NewScanner(os.Stdin); lines.Scan() && lines.Text() != "finish"; {
		if lines.Text() == "rest" {
			rest()
		}
		var seconds int
		if _, err := fmt.Sscanf(lines.Text(), "clock %d", &seconds); err == nil {
			clocks.setAhead(time.Duration(seconds) * time.Second)
		}
	}
	stop()
	flush, cancel := context.WithTimeout(context.Background(), *limit)
	defer cancel()
	work.Wait()
	if producer.Flush(flush) != nil {
		fail("not all records are acknowledged %v after the end", *limit)
	}
	deadline := time.Now().Add(*retention + *limit)
	for _, l := range ledgers {
		awaitCleanup(reader, l, deadline)
	}
	report("finished")
}

// produce writes each key a few times and then never again, so that old segments hold newest values too.
func produce(ctx context.Context, client *kgo.Client, l *ledger) {
	random := rand.New(rand.NewPCG(*seed, uint64(l.partition)))
	for offset := int64(0); ctx.Err() == nil; offset++ {
		record := &kgo.Record{Topic: *topic, Partition: l.partition, Timestamp: time.Now()}
		record.Key = strconv.AppendInt(nil, offset/10+random.Int64N(20), 10)
		if random.IntN(10) > 0 {
			record.Value = strconv.AppendInt(nil, offset, 10)
		}
		l.add(record)
		sent.Add(1)
		client.Produce(context.Background(), record, func(r *kgo.Record, err error) {
			// The only producer is idempotent and gives nothing up, so each offset is known in advance.
			if err != nil || r.Offset != offset {
				fail("partition %d: record %d was answered with offset %d and error %v", l.partition, offset, r.Offset, err)
				return
			}
			acked.Add(1)
			l.acknowledged.Store(offset + 1)
		})
		time.Sleep(time.Second / time.Duration(*rate))
	}
}

// checkReplicas judges what each replica holds. It returns what keeps the partition from being cleaned up, or "".
func checkReplicas(ctx context.Context, reader *reader, l *ledger) string {
	nodes, err := reader.replicas(ctx, l.partition)
	if err != nil {
		return err.Error()
	}
	pending := ""
	for _, node := range nodes {
		held, err := reader.read(ctx, node, l.partition, l.acknowledged.Load())
		if err != nil {
			pending = fmt.Sprintf("node %d cannot be read: %v", node, err)
			continue
		}
		compared.Add(int64(len(held.records)))
		if wrong := l.wrongIn(held); wrong != "" {
			fail("partition %d on node %d: %s", l.partition, node, wrong)
		}
		if left := l.leftIn(held); left != "" {
			pending = fmt.Sprintf("node %d %s", node, left)
		}
	}
	return pending
}

func awaitCleanup(reader *reader, l *ledger, deadline time.Time) {
	for ; ; time.Sleep(500 * time.Millisecond) {
		pending := checkReplicas(context.Background(), reader, l)
		if pending == "" || failed.Load() > 0 {
			return
		}
		if time.Now().After(deadline) {
			fail("partition %d is not cleaned up %v after that was due: %s", l.partition, *limit, pending)
			return
		}
	}
}
