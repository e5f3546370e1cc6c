// The program of a thread that runs simulations. It is a file of its own so that the main thread loads none of it.
import { serve } from '@qflow/search';

await serve();
