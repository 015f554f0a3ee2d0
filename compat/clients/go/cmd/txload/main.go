// Command txload loads a cluster that suffers with transactions: a producer writes orders, and two members of a group
// copy them to another topic. At the end, each committed order must be in both topics exactly once, and no aborted one
// in either.
//
//	txload -topic T -partitions P ...     runs until "finish" on standard input; copies to T-copy
//
// "explain" on standard input tells on standard error why nothing moves.
//
// Prints JSON, an object a line, as clusterload does. `failed` counts broken promises, and `error` names some.
package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"time"

	"chronik/compat/internal/chain"
	. "chronik/compat/internal/check"
	"chronik/compat/internal/dial"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

type stat struct {
	Sent         int64  `json:"sent"`
	Acked        int64  `json:"acked"`
	Failed       int64  `json:"failed"`
	Read         int64  `json:"read"`
	GapMs        int64  `json:"gapMs"`
	LongestGapMs int64  `json:"longestGapMs"`
	Behind       int64  `json:"behind"`
	Error        string `json:"error"`
}

var (
	topic      = flag.String("topic", "transactions", "topic of the orders")
	partitions = flag.Int("partitions", 4, "partitions of each topic")
	replicas   = flag.Int("replicas", 3, "replication factor")
	rate       = flag.Int("rate", 20, "transactions a second; 0: as many as go")
	limit      = flag.Duration("timeout", 2*time.Minute, "how long the copies may take at the end")
)

// A JoinGroup on a connection that hangs is given up 10 s after this, which is a minute by default.
const rebalanceTimeout = 15 * time.Second

func options(more ...kgo.Opt) []kgo.Opt {
	return append([]kgo.Opt{
		kgo.SeedBrokers(Seeds()...), dial.Patient(), kgo.MetadataMinAge(50 * time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 20 * time.Millisecond }),
	}, append(dial.Login(), more...)...)
}

func main() {
	flag.Parse()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	copies := *topic + "-copy"
	createTopic(ctx, *topic)
	createTopic(ctx, copies)
	p := &producer{fates: map[int64]string{}}
	members := []*chain.Member{}
	var running sync.WaitGroup
	for _, name := range []string{"first", "second"} {
		member := &chain.Member{Group: *topic + "-copiers", Name: name, Input: *topic, Output: copies}
		members = append(members, member)
		running.Go(func() { member.Run(ctx, options(kgo.RebalanceTimeout(rebalanceTimeout))...) })
	}
	produced := make(chan struct{})
	go func() {
		defer close(produced)
		p.run(ctx)
	}()
	fmt.Println(`{"ready":true}`)
	finish := make(chan struct{})
	go func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			if lines.Text() == "reset" {
				p.longestGapMs.Store(0)
			}
			if lines.Text() == "explain" {
				explain(copies)
			}
			if lines.Text() == "finish" {
				break
			}
		}
		close(finish)
	}()
	now := func() stat {
		s := stat{Sent: p.sent.Load(), Acked: p.committed.Load(), GapMs: p.gap(), LongestGapMs: p.longestGapMs.Load()}
		for _, member := range members {
			s.Read += member.Done.Load()
			if problem, ok := member.Problem.Load().(string); ok {
				s.Error = problem
			}
		}
		return s
	}
	for ticker := time.NewTicker(250 * time.Millisecond); ; {
		select {
		case <-ticker.C:
			say("stat", now())
			continue
		case <-finish:
		}
		break
	}
	p.ends.Store(true)
	<-produced
	last := now()
	problems := p.judge(ctx, copies)
	for _, member := range members {
		member.Ends.Store(true)
	}
	running.Wait()
	if len(problems) == 0 {
		problems = p.compare("the copies at the end", read(ctx, copies))
	}
	last.Failed = int64(len(problems))
	if len(problems) > 0 {
		last.Error = fmt.Sprint(problems[:min(3, len(problems))])
	}
	say("finished", last)
}

// explain tells on standard error where the clients wait, and what the cluster knows of the transactions.
func explain(copies string) {
	Must(pprof.Lookup("goroutine").WriteTo(os.Stderr, 1))
	client := Get(kgo.NewClient(options()...))
	defer client.Close()
	for _, name := range []string{*topic, copies} {
		fmt.Fprintln(os.Stderr, whatIsOpen(client, name))
	}
}

func say(name string, s stat) {
	fmt.Println(string(Get(json.Marshal(map[string]stat{name: s}))))
}

func createTopic(ctx context.Context, name string) {
	admin := kadm.NewClient(Get(kgo.NewClient(options()...)))
	defer admin.Close()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(200 * time.Millisecond) {
		answer, err := admin.CreateTopic(ctx, int32(*partitions), int16(*replicas), nil, name)
		// The first attempt may have worked without its answer.
		if errors.Is(cmp.Or(err, answer.Err), kerr.TopicAlreadyExists) || (err == nil && answer.Err == nil) {
			return
		}
		Expect(time.Now().Before(deadline), "cannot create %s: %v %v", name, err, answer.Err)
	}
}

// producer writes numbered transactions of ten orders, and remembers how each ended.
type producer struct {
	fates                                       map[int64]string
	sent, committed, longestGapMs, lastCommitMs atomic.Int64
	ends                                        atomic.Bool
}

func (p *producer) gap() int64 {
	return time.Now().UnixMilli() - p.lastCommitMs.Load()
}

func (p *producer) run(ctx context.Context) {
	p.lastCommitMs.Store(time.Now().UnixMilli())
	for number := int64(0); !p.ends.Load(); {
		client := Get(kgo.NewClient(options(kgo.TransactionalID(*topic+"-orders"), kgo.DefaultProduceTopic(*topic),
			kgo.TransactionTimeout(10*time.Second))...))
		for err := error(nil); err == nil && !p.ends.Load(); number++ {
			err = p.transact(ctx, client, number)
			if *rate > 0 {
				time.Sleep(time.Second / time.Duration(*rate))
			}
		}
		client.Close()
	}
}

func (p *producer) transact(ctx context.Context, client *kgo.Client, number int64) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	if err := client.BeginTransaction(); err != nil {
		return err
	}
	// Unknown until the coordinator has answered; then a reader finds all records or none.
	p.fates[number] = "unknown"
	first := kgo.AbortingFirstErrPromise(client)
	for i := range 10 {
		client.Produce(ctx, kgo.StringRecord(fmt.Sprintf("%d/%d", number, i)), first.Promise())
	}
	p.sent.Add(10)
	isStored := first.Err() == nil
	commit := isStored && number%7 > 0
	if !commit {
		p.fates[number] = "aborted"
	}
	if err := client.EndTransaction(ctx, kgo.TransactionEndTry(commit)); err != nil {
		return err
	}
	if commit {
		p.fates[number] = "committed"
		p.committed.Add(10)
		p.longestGapMs.Store(max(p.longestGapMs.Load(), p.gap()))
		p.lastCommitMs.Store(time.Now().UnixMilli())
	}
	return nil
}

// judge compares the orders with the fates, and the copies with the orders. It waits until all are copied.
func (p *producer) judge(ctx context.Context, copies string) []string {
	orders := read(ctx, *topic)
	count := 0
	for number, fate := range p.fates {
		if fate == "unknown" && orders[fmt.Sprintf("%d/0", number)] > 0 {
			p.fates[number] = "committed"
		}
		if p.fates[number] == "committed" {
			count += 10
		}
	}
	problems := p.compare("the orders", orders)
	for deadline := time.Now().Add(*limit); len(problems) == 0; time.Sleep(time.Second) {
		if found := read(ctx, copies); len(found) >= count || time.Now().After(deadline) {
			return p.compare("the copies", found)
		}
	}
	return problems
}

// compare finds records that are missing, there too often, or of an aborted transaction.
func (p *producer) compare(where string, found map[string]int) []string {
	var problems []string
	for number, fate := range p.fates {
		expected := 0
		if fate == "committed" {
			expected = 1
		}
		for i := range 10 {
			value := fmt.Sprintf("%d/%d", number, i)
			if found[value] != expected {
				problems = append(problems, fmt.Sprintf("%s of a transaction that is %s is in %s %d times", value, fate, where, found[value]))
			}
		}
	}
	return problems
}

// read counts the committed records of a topic, up to its present end.
func read(ctx context.Context, topic string) map[string]int {
	ctx, cancel := context.WithTimeout(ctx, *limit)
	defer cancel()
	// Markers are kept, because a partition may end with one.
	client := Get(kgo.NewClient(options(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.KeepControlRecords())...))
	defer client.Close()
	ends := map[int32]int64{}
	for len(ends) < *partitions {
		Expect(ctx.Err() == nil, "the ends of %s are not known after %v", topic, *limit)
		answer, err := kadm.NewClient(client).ListEndOffsets(ctx, topic)
		if err != nil || answer.Error() != nil {
			time.Sleep(200 * time.Millisecond)
			continue
		}
		answer.Each(func(o kadm.ListedOffset) { ends[o.Partition] = o.Offset })
	}
	found := map[string]int{}
	maps.DeleteFunc(ends, func(_ int32, end int64) bool { return end == 0 })
	for len(ends) > 0 {
		if ctx.Err() != nil {
			Expect(false, "%s was not read in %v to these ends of partitions: %v. %s", topic, *limit, ends, whatIsOpen(client, topic))
		}
		client.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			if !r.Attrs.IsControl() {
				found[string(r.Value)]++
			}
			// Not only the last offset: it may be in a transaction that is aborted later, and then only the marker arrives.
			if r.Offset >= ends[r.Partition]-1 {
				delete(ends, r.Partition)
			}
		})
	}
	return found
}

// whatIsOpen says whether a transaction holds back the readers of a topic, and what the coordinators know.
func whatIsOpen(client *kgo.Client, topic string) string {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	admin := kadm.NewClient(client)
	stable, stableErr := admin.ListCommittedOffsets(ctx, topic)
	producers, producersErr := admin.DescribeProducers(ctx, stable.Offsets().TopicsSet())
	transactions, transactionsErr := admin.ListTransactions(ctx, nil, nil)
	return fmt.Sprintf("Last stable offsets: %+v. Producers: %+v. Transactions: %+v. Errors: %v", stable[topic],
		producers.SortedProducers(), transactions.Sorted(), errors.Join(stableErr, producersErr, transactionsErr))
}
