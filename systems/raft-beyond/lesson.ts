import type { Lesson } from '../../framework/authoring/index.ts';
import { leaseLesson } from './lease-lesson.ts';
import { jointConsensus, lostWrite } from './membership-lessons.ts';

export const lessons: readonly Lesson[] = [jointConsensus, lostWrite, leaseLesson];
