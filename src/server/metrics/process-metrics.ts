import { readdir, readFile } from 'node:fs/promises';
import { PerformanceObserver } from 'node:perf_hooks';
import { type Clock, type MetricFamily, plainFamily } from '../../base/index.ts';

/** The metrics of the process and its event loop. */
export class ProcessMetrics {
  readonly #clock: Clock;
  readonly #startedMs: number;
  #observer: PerformanceObserver | undefined;
  #collections = 0;
  #collectionMs = 0;
  /** Undefined where there is no /proc. */
  #files: { readonly open: number; readonly max: number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startedMs = clock.monotonicMs();
  }

  close(): void {
    this.#observer?.disconnect();
  }

  /** Called before each scrape. Garbage collections count from the first, so a server that nobody scrapes pays nothing. */
  async refresh(): Promise<void> {
    this.#observer ??= this.#observeCollections();
    try {
      const [open, limits] = await Promise.all([readdir('/proc/self/fd'), readFile('/proc/self/limits', 'latin1')]);
      this.#files = { open: open.length, max: Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Infinity) };
    } catch (error) {
      const isAtLimit = (error as NodeJS.ErrnoException).code === 'EMFILE';
      if (isAtLimit && this.#files !== undefined) this.#files = { ...this.#files, open: this.#files.max };
    }
  }

  families(): readonly MetricFamily[] {
    const gauge = (name: string, help: string, value: () => number) => plainFamily(name, help, 'gauge', value);
    const counter = (name: string, help: string, value: () => number) => plainFamily(name, help, 'counter', value);
    const files = (name: string, help: string, field: 'open' | 'max'): MetricFamily => ({
      name,
      help,
      type: 'gauge',
      collect: () => (this.#files === undefined ? [] : [{ labels: {}, value: this.#files[field] }]),
    });
    return [
      gauge(
        'chronik_uptime_seconds',
        'Time since the start.',
        () => (this.#clock.monotonicMs() - this.#startedMs) / 1000,
      ),
      gauge('chronik_process_resident_memory_bytes', 'Resident memory.', () => process.memoryUsage.rss()),
      gauge('chronik_process_heap_bytes', 'Used JavaScript heap.', () => process.memoryUsage().heapUsed),
      counter('chronik_process_cpu_seconds_total', 'User and system CPU time.', () => {
        const { user, system } = process.cpuUsage();
        return (user + system) / 1e6;
      }),
      counter(
        'chronik_process_idle_seconds_total',
        'Time in which the event loop waited for work.',
        () => performance.eventLoopUtilization().idle / 1000,
      ),
      counter('chronik_process_gc_total', 'Garbage collections since the first scrape.', () => this.#collections),
      counter(
        'chronik_process_gc_seconds_total',
        'Time for which garbage collections stopped the event loop.',
        () => this.#collectionMs / 1000,
      ),
      files('chronik_process_open_fds', 'Open files and sockets; only on Linux.', 'open'),
      files('chronik_process_max_fds', 'Limit for open files and sockets; only on Linux.', 'max'),
    ];
  }

  #observeCollections(): PerformanceObserver {
    const observer = new PerformanceObserver((list) => {
      for (const { duration } of list.getEntries()) {
        this.#collections++;
        this.#collectionMs += duration;
      }
    });
    observer.observe({ type: 'gc' });
    return observer;
  }
}
