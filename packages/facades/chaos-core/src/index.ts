/** The core's name in earlier releases, when it also held Qflow's faults and workloads. */
export * from '@qflow/chaos';
