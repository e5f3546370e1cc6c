import { configureGlobal } from 'fast-check';

// The same cases each time, so that what fails was broken by the change; `.ci/long properties` draws others.
configureGlobal({ seed: Number(process.env.PROPERTY_SEED ?? 1) });
