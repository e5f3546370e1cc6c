// Fields that targets of earlier releases set. They keep those targets compiling; other `released-*` files read them.

export interface ReleasedObservationFields {
  /** @deprecated Use `digests`. */
  readonly documents?: string;
  /** @deprecated Use `digests`. */
  readonly delivered?: string;
}

export interface ReleasedCommandFields {
  /** @deprecated Keep these files in the folder `blocks` of the data directory. */
  readonly blockDirectory?: string;
}
